//! Links to a particular screen, encoded in the URL's fragment.

use std::fmt;
use std::str::FromStr;

use paxoscope::lesson::split_page_suffix;

use crate::deflate::{compress, decompress};

/// The longest link that embeds a run. Email and chat programs tend to cut off longer links.
pub(crate) const MAX_RUN_LINK_BYTES: usize = 2_000;
/// The longest link that embeds a lesson. Such links are posted on a course's website, and web
/// software is expected to handle a URL of this length (RFC 9110, section 4.1).
pub(crate) const MAX_LESSON_LINK_BYTES: usize = 8_000;
/// Characters that are ignored at the end of a link, because someone who copies a link out of a
/// sentence may include them by accident.
const TRAILING_PUNCTUATION: [char; 8] = ['.', ',', ';', ':', '!', '?', ')', '/'];
/// The maximum size of an embedded file after decompression. It limits the memory that a malicious
/// link can use.
const MAX_FILE_BYTES: usize = 1 << 20;
/// The version of the format in which a link embeds a file.
const FORMAT_VERSION: &str = "1";
const COMPRESSION_LEVEL: u8 = 10;

/// The destination of a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Link {
    /// `#sandbox`: a new cluster.
    Sandbox,
    /// `#timed`: a new cluster that runs on a virtual clock.
    TimedSandbox,
    /// `#slides` or `#slides/13`: a lesson, at its saved position or at the given page.
    Lesson { id: String, page: Option<usize> },
    /// `#1,…`: the text of a lesson or scenario file, [compressed](crate::deflate).
    File(String),
}

/// The error for a link whose embedded file can't be decoded.
#[derive(PartialEq, Eq, Debug, thiserror::Error)]
#[error("This link is damaged. Check that all of it was copied.")]
pub(crate) struct DamagedLink;

impl Link {
    /// Returns the link's fragment. Returns `None` if the fragment would be longer than
    /// `max_bytes`, or if the embedded file exceeds [`MAX_FILE_BYTES`].
    pub(crate) fn to_fragment_if_fits(&self, max_bytes: usize) -> Option<String> {
        if matches!(self, Self::File(text) if text.len() > MAX_FILE_BYTES) {
            return None;
        }
        Some(self.to_string()).filter(|fragment| fragment.len() <= max_bytes)
    }
}

impl FromStr for Link {
    type Err = DamagedLink;

    fn from_str(fragment: &str) -> Result<Self, DamagedLink> {
        let name = fragment.trim_start_matches('#');
        let name = name.trim_end_matches(TRAILING_PUNCTUATION);
        if name == FORMAT_VERSION {
            return Err(DamagedLink);
        }
        if let Some((format, encoded)) = name.split_once(',') {
            let text = decompress(encoded, MAX_FILE_BYTES).filter(|_| format == FORMAT_VERSION);
            return text.map(Self::File).ok_or(DamagedLink);
        }
        let name = name.to_ascii_lowercase();
        Ok(match name.as_str() {
            "sandbox" => Self::Sandbox,
            "timed" => Self::TimedSandbox,
            _ => {
                let (id, page) = split_page_suffix(&name);
                let id = id.to_owned();
                Self::Lesson { id, page }
            }
        })
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sandbox => write!(f, "#sandbox"),
            Self::TimedSandbox => write!(f, "#timed"),
            Self::Lesson { id, page } => match page {
                Some(page) => write!(f, "#{id}/{page}"),
                None => write!(f, "#{id}"),
            },
            Self::File(text) => {
                write!(f, "#{FORMAT_VERSION},{}", compress(text, COMPRESSION_LEVEL))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = include_str!("../tests/lesson.ron");

    #[test]
    fn short_links_round_trip() {
        let links = "#sandbox #timed #slides #slides/13";
        for fragment in links.split(' ') {
            assert_eq!(fragment.parse::<Link>().unwrap().to_string(), fragment);
        }
    }

    #[test]
    fn capitals_and_trailing_punctuation_are_ignored() {
        for fragment in ["#Roles", "#roles.", "#roles/", "#ROLES),"] {
            assert_eq!(fragment.parse::<Link>().unwrap().to_string(), "#roles");
        }
        let link = Link::File(FILE.to_owned());
        assert_eq!(format!("{link}.").parse(), Ok(link));
    }

    #[test]
    fn embedded_file_round_trips() {
        let link = Link::File(FILE.to_owned());
        assert_eq!(link.to_string().parse(), Ok(link));
    }

    #[test]
    fn truncated_malformed_and_oversized_files_are_rejected() {
        let link = Link::File(FILE.to_owned()).to_string();
        let truncated = &link[..link.len() - 4];
        let newer_format = link.replace("#1,", "#2,");
        let oversized = Link::File(" ".repeat(MAX_FILE_BYTES + 1)).to_string();
        for fragment in [truncated, &newer_format, &oversized, "#1,", "#1,ä"] {
            assert_eq!(fragment.parse::<Link>(), Err(DamagedLink), "{fragment}");
        }
    }
}
