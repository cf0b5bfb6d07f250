//! The names of processes, ballots, slots and commands.
//!
//! Parsing is the exact inverse of `Display`: no leading zeros, signs or other case.

use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;

use crate::protocol::{
    AcceptorId, Ballot, ClientId, CommandId, LeaderId, ProcessId, ReplicaId, ServerId, Slot,
};

/// The error returned when text is not a valid process, ballot or command name.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("expected a name such as `{example}`")]
pub struct ParseNameError {
    /// A valid name of the expected kind.
    pub example: &'static str,
}

/// Parses a number that is written the way it would be displayed.
fn parse_canonical_number<N: FromStr + ToString>(digits: &str) -> Option<N> {
    let number: N = digits.parse().ok()?;
    (number.to_string() == digits).then_some(number)
}

macro_rules! parse_process_ids {
    ($($name:ident = $letter:literal),+) => {
        $(impl FromStr for $name {
            type Err = ParseNameError;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                let index = text.strip_prefix($letter).and_then(parse_canonical_number);
                index.map(Self).ok_or(ParseNameError { example: concat!($letter, "0") })
            }
        })+
    };
}

parse_process_ids! { ClientId = "C", ReplicaId = "R", LeaderId = "L", AcceptorId = "A", ServerId = "S" }

impl FromStr for ProcessId {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.chars().next() {
            Some('C') => text.parse().map(Self::Client),
            Some('R') => text.parse().map(Self::Replica),
            Some('L') => text.parse().map(Self::Leader),
            _ => text.parse().map(Self::Acceptor),
        }
    }
}

impl FromStr for Ballot {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = ParseNameError { example: "0.1" };
        let (seqnum, leader) = text.split_once('.').ok_or(error)?;
        Ok(Self {
            seqnum: parse_canonical_number(seqnum).ok_or(error)?,
            leader: LeaderId(parse_canonical_number(leader).ok_or(error)?),
        })
    }
}

/// A `ballot_num`. `None` is the paper's ⊥, written `0`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BallotNum(pub Option<Ballot>);

impl FromStr for BallotNum {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "0" {
            Ok(Self(None))
        } else {
            text.parse().map(Some).map(Self)
        }
    }
}

impl fmt::Display for BallotNum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(ballot) => ballot.fmt(f),
            None => f.write_str("0"),
        }
    }
}

impl FromStr for Slot {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse().map(Self)
    }
}

impl FromStr for CommandId {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = ParseNameError { example: "A" };
        // Bijective base 26, in which `A` is 1.
        let mut number = 0_u32;
        for letter in text.bytes() {
            if !letter.is_ascii_uppercase() {
                return Err(error);
            }
            let digit = u32::from(letter - b'A') + 1;
            number = number.saturating_mul(26).saturating_add(digit);
        }
        let index = number.checked_sub(1).ok_or(error)?;
        u16::try_from(index).map(Self).map_err(|_| error)
    }
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.seqnum, self.leader.0)
    }
}

impl fmt::Display for CommandId {
    /// Writes the id like a spreadsheet column: `A`, `B`, …, `Z`, `AA`, `AB`, …
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 >= 26 {
            Self(self.0 / 26 - 1).fmt(f)?;
        }
        write!(f, "{}", char::from(b'A' + (self.0 % 26) as u8))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_names_round_trip() {
        let names = [
            (0, "A"),
            (25, "Z"),
            (26, "AA"),
            (51, "AZ"),
            (52, "BA"),
            (701, "ZZ"),
            (702, "AAA"),
            (u16::MAX, "CRXP"),
        ];
        for (id, name) in names {
            assert_eq!(CommandId(id).to_string(), name);
            assert_eq!(name.parse(), Ok(CommandId(id)));
        }
        for invalid in ["", "a", "A1", "CRXQ", "ZZZZZ", "ZZZZZZZZZ"] {
            assert!(invalid.parse::<CommandId>().is_err(), "{invalid}");
        }
    }
}
