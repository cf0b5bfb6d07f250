//! Compresses text into characters that are safe in a URL and in local storage: the text is
//! deflated, and then encoded as base64url.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

/// Compresses `text`. `level` ranges from 1, which is the fastest, to 10, which gives the shortest
/// result.
pub(crate) fn compress(text: &str, level: u8) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), level))
}

/// Reverses [`compress`]. Returns `None` if `encoded` is damaged, or if the text is longer than
/// `max_bytes`.
pub(crate) fn decompress(encoded: &str, max_bytes: usize) -> Option<String> {
    let deflated = URL_SAFE_NO_PAD.decode(encoded).ok()?;
    String::from_utf8(decompress_to_vec_with_limit(&deflated, max_bytes).ok()?).ok()
}

/// Returns up to `max_bytes` from the beginning of the text. If `encoded` is damaged, the result
/// may be garbled or empty.
pub(crate) fn decompress_beginning(encoded: &str, max_bytes: usize) -> String {
    let deflated = URL_SAFE_NO_PAD.decode(encoded).unwrap_or_default();
    let bytes = decompress_to_vec_with_limit(&deflated, max_bytes).unwrap_or_else(|cut| cut.output);
    String::from_utf8_lossy(&bytes).into_owned()
}
