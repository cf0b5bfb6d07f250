//! The structure of a pseudocode listing.

use crate::protocol::ProtocolOptions;

/// The pseudocode of one role or timer.
#[derive(Debug)]
pub struct Listing {
    /// Heading on the pseudocode page. A listing without one is left off that page.
    pub title: Option<&'static str>,
    /// The lines, indented by two spaces per level.
    pub lines: &'static [&'static CodeLine],
}

/// A line of pseudocode.
#[derive(Debug)]
pub struct CodeLine {
    pub(super) text: &'static str,
    /// The text that replaces `text` in some protocol variants.
    pub(super) variant: Option<(OptionsPredicate, &'static str)>,
    pub(super) is_header: bool,
}

type OptionsPredicate = fn(&ProtocolOptions) -> bool;

impl CodeLine {
    /// Returns the text of the line in the protocol variant that `options` selects.
    pub fn text(&self, options: &ProtocolOptions) -> &'static str {
        match self.variant {
            Some((applies, text)) if applies(options) => text,
            _ => self.text,
        }
    }

    /// Returns the text by which lessons refer to the line: the default text, without indentation.
    pub fn name(&self) -> &'static str {
        self.text.trim_start()
    }

    pub(super) const fn with_variant_text(
        mut self,
        applies: OptionsPredicate,
        text: &'static str,
    ) -> Self {
        self.variant = Some((applies, text));
        self
    }
}

/// Returns a line in the body of a handler.
pub(super) const fn line(text: &'static str) -> CodeLine {
    CodeLine {
        text,
        variant: None,
        is_header: false,
    }
}

/// Returns the line that opens a handler or function.
pub(super) const fn header(text: &'static str) -> CodeLine {
    CodeLine {
        is_header: true,
        ..line(text)
    }
}

/// Defines a [`Listing`], and a static for each of its lines so that a trace can refer to them.
macro_rules! listing {
    ($listing:ident, $title:expr, $($name:ident = $line:expr),* $(,)?) => {
        $(static $name: super::listing::CodeLine = $line;)*
        pub(super) static $listing: super::listing::Listing = super::listing::Listing {
            title: $title,
            lines: &[$(&$name),*],
        };
    };
}
pub(super) use listing;
