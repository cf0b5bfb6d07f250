//! Writing files: each is there whole, or not at all. It's written beside its place, and moved there at the end.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use tempfile::{Builder, NamedTempFile};

/// What becomes of a file that has this name already.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum IfExists {
    /// It stays, and nothing is written.
    Keep,
    /// Only for what the program wrote for this very purpose.
    Replace,
}

/// Writes a file.
pub(crate) fn write(path: &Path, content: impl AsRef<[u8]>, old: IfExists) -> io::Result<()> {
    // A link to a file that is kept elsewhere stays.
    let target = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let part = write_temp_file(&target, content.as_ref())?;
    let placed = if old == IfExists::Replace {
        part.persist(&target)
    } else {
        part.persist_noclobber(&target)
    };
    Ok(placed.map(drop)?)
}

/// The file under another name in the same folder. It's removed if it never gets its own.
fn write_temp_file(path: &Path, content: &[u8]) -> io::Result<NamedTempFile> {
    let folder = match path.parent() {
        Some(folder) if folder != Path::new("") => folder,
        _ => Path::new("."),
    };
    let mut builder = Builder::new();
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    let part = builder
        .prefix(".paxoscope-")
        .suffix(".part")
        .tempfile_in(folder)?;
    part.as_file().write_all(content)?;
    part.as_file().sync_data()?;
    Ok(part)
}
