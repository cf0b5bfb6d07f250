//! Reads and writes the files of subcommands. The path `-` stands for a standard stream.

mod checksum;
mod kind;
mod path;
mod read;
mod write;

pub(crate) use checksum::with_checksum;
pub(crate) use kind::{FileKind, read_lesson, read_text_of_kind, reject_wrong_kind};
pub(crate) use path::{
    canonical_path, describe_io_error, display_path, file_error, is_stdio, lowercase_extension,
    parent_dir, quote_path_for_shell,
};
pub(crate) use read::{open_file_or_stdin, read_bytes, read_text, read_text_or_io_error};
pub(crate) use write::{
    IfExists, reject_existing_file, remove_old_temp_files, write_atomically, write_new_file,
    write_or_replace_output,
};
