//! A run or a lesson as the end of an address: `#1,` and its file, deflated, as base64url. A page of the course is short enough
//! to be written on a board: `#past/5`.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

use paxoscope::syntax::{FileError, Position};

/// What every link begins with. The number is the format's.
const BEGINNING: &str = "#1,";
/// A longer address gets cut in mails and chats.
const LONGEST: usize = 2_000;
/// No file that fits in a link is longer, in bytes.
const LONGEST_TEXT: usize = 1 << 20;

/// The end of the address that opens a file with this text; `None` if it's too long for a link and must stay a file.
pub(crate) fn link(text: &str) -> Option<String> {
    let packed = URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), 10));
    Some(format!("{BEGINNING}{packed}")).filter(|link| link.len() <= LONGEST)
}

/// The text of the file that a link has in it.
pub(crate) fn text_of_link(link: &str) -> Result<String, FileError> {
    let packed = link
        .strip_prefix(BEGINNING)
        .and_then(|text| URL_SAFE_NO_PAD.decode(text).ok());
    let text = packed.and_then(|packed| decompress_to_vec_with_limit(&packed, LONGEST_TEXT).ok());
    text.and_then(|text| String::from_utf8(text).ok())
        .ok_or_else(|| {
            let what =
                "this link is damaged: ask for it again, and copy it to its last letter".to_owned();
            FileError::new("link", Position::default(), what)
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use paxoscope::syntax::Scenario;

    #[test]
    fn a_link_has_the_whole_file_in_it() {
        for text in [
            Scenario::default().to_ron(),
            include_str!("../../tests/lesson/small.ron").to_owned(),
        ] {
            let link = link(&text).unwrap();
            assert_eq!(text_of_link(&link).unwrap(), text);
            for broken in [&link[..link.len() - 4], &link[3..], "#1,", "#2,abc", "#1,ä"] {
                assert!(text_of_link(broken).is_err(), "{broken}");
            }
        }
    }

    #[test]
    fn a_long_run_stays_a_file() {
        let text: String = (0..1000)
            .map(|number| format!("step {}", number * number))
            .collect();
        assert_eq!(link(&text), None);
    }
}
