//! A line of the log, and the positions of the JSON values in it.
//!
//! Positions are computed only for diagnostics, by parsing the line again.

use std::ops::Range;
use std::rc::Rc;

use serde::de::{DeserializeOwned, IgnoredAny};

use super::event::{LogBallot, LogPValue, LogSlot};

/// A line that is kept so that a later diagnostic can quote it. Cloning is cheap.
#[derive(Clone, Debug)]
pub(super) struct LogLine {
    /// Counted from 1, including skipped lines.
    pub(super) number: usize,
    pub(super) text: Rc<str>,
}

/// A part of a line, usually one JSON value.
#[derive(Clone, Copy)]
pub(super) struct Span<'a> {
    pub(super) line: &'a LogLine,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl LogLine {
    pub(super) fn byte_range_span(&self, Range { start, end }: Range<usize>) -> Span<'_> {
        Span {
            line: self,
            start,
            end,
        }
    }

    pub(super) fn full_span(&self) -> Span<'_> {
        self.byte_range_span(0..self.text.len())
    }

    /// Returns the name and the value of each field.
    pub(super) fn field_names_and_value_spans(&self) -> Vec<(String, Span<'_>)> {
        let children = self.full_span().json_children();
        let pairs = children.chunks_exact(2);
        pairs
            .filter_map(|pair| Some((pair[0].parse_json()?, pair[1])))
            .collect()
    }

    /// Returns the value of field `name`, or the whole line if there is none.
    pub(super) fn field_span(&self, name: &str) -> Span<'_> {
        let field = self
            .field_names_and_value_spans()
            .into_iter()
            .find(|(key, _)| key == name);
        field.map_or(self.full_span(), |(_, value)| value)
    }

    /// Returns element `index` of the list in field `name`, or the whole list if there is none.
    pub(super) fn element_span(&self, name: &str, index: usize) -> Span<'_> {
        let list = self.field_span(name);
        list.json_children().get(index).copied().unwrap_or(list)
    }

    /// Returns the pvalue that this promise reports for `ballot` and `slot`, or the whole
    /// `accepted` list if there is none.
    pub(super) fn reported_pvalue_span(&self, ballot: LogBallot, slot: LogSlot) -> Span<'_> {
        let accepted = self.field_span("accepted");
        let is_match = |span: &Span<'_>| {
            span.parse_json()
                .is_some_and(|LogPValue(b, s, _)| (b, s) == (ballot, slot))
        };
        let pvalue = accepted.json_children().into_iter().find(is_match);
        pvalue.unwrap_or(accepted)
    }
}

impl Span<'_> {
    pub(super) fn text(&self) -> &str {
        &self.line.text[self.start..self.end]
    }

    pub(super) fn parse_json<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_str(self.text()).ok()
    }

    /// Returns an array's elements, or an object's keys and values in turn.
    pub(super) fn json_children(self) -> Vec<Self> {
        let mut children = Vec::new();
        let mut rest = self.text().get(1..).unwrap_or_default();
        loop {
            rest = rest.trim_start_matches([',', ':', ' ', '\t', '\r']);
            let mut values = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
            let Some(Ok(_)) = values.next() else {
                return children;
            };
            let start = self.end - rest.len();
            children.push(
                self.line
                    .byte_range_span(start..start + values.byte_offset()),
            );
            rest = &rest[values.byte_offset()..];
        }
    }
}
