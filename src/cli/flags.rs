//! The flags that several subcommands share: the size of the cluster, and the display.

use std::io::IsTerminal;
use std::{env, io};

use clap::value_parser;

use crate::engine::protocol::Cluster;
use crate::tui::app::{FrontEnd, LaunchSettings};
use crate::tui::widgets::DisplayOptions;

#[derive(clap::Args, Debug)]
pub(crate) struct ClusterArgs {
    /// Number of acceptors
    #[arg(long, value_name = "N", default_value_t = 3)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    acceptors: u8,
    /// Number of extra acceptors that a reconfiguration can bring in
    #[arg(long, value_name = "N", default_value_t = 0)]
    #[arg(value_parser = value_parser!(u8).range(0..=98))]
    standby: u8,
    /// Number of leaders
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    leaders: u8,
    /// Number of replicas
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    replicas: u8,
    /// Number of clients
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(0..=99))]
    clients: u8,
    /// Use N servers that each run a replica, leader and acceptor
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=99))]
    #[arg(conflicts_with_all = ["acceptors", "standby", "leaders", "replicas"])]
    servers: Option<u8>,
}

impl ClusterArgs {
    pub(crate) fn cluster(&self) -> Cluster {
        if let Some(servers) = self.servers {
            return Cluster::new_colocated(servers, self.clients);
        }
        Cluster {
            acceptors: self.acceptors,
            standby: self.standby,
            leaders: self.leaders,
            replicas: self.replicas,
            clients: self.clients,
            ..Cluster::default()
        }
    }
}

// This struct has no doc comment, because clap would show it as the program's summary in `--help`.
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Display options")]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct DisplayFlags {
    /// Use line mode (for screen readers and scripts)
    #[arg(long, global = true)]
    plain: bool,
    /// Use bold colors and never dim text (for projectors)
    #[arg(long, global = true)]
    high_contrast: bool,
    /// Draw with ASCII characters only
    #[arg(long, global = true)]
    ascii: bool,
    /// Don't animate messages
    #[arg(long, global = true)]
    no_animation: bool,
    /// Click to select and deliver (disables text selection)
    #[arg(long, global = true)]
    mouse: bool,
}

impl DisplayFlags {
    /// Returns `true` if the app should print lines of text instead of drawing a full screen.
    pub(crate) fn is_plain(&self) -> bool {
        self.plain || term_is("dumb")
    }

    /// Combines the flags with what the environment says about the terminal.
    pub(crate) fn display_options(&self) -> DisplayOptions {
        let no_color = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let is_terminal = io::stdout().is_terminal();
        let lacks_colors = is_terminal && TERMS_WITH_FEW_COLORS.into_iter().any(term_is);
        let lacks_unicode = is_terminal && (term_is("linux") || !locale_is_utf8());
        DisplayOptions {
            is_monochrome: no_color || lacks_colors,
            is_high_contrast: self.high_contrast,
            is_ascii: self.ascii || lacks_unicode,
            dims_with_gray: true,
        }
    }

    /// Returns the display options for an exported file. They depend only on the flags, because the
    /// current terminal's capabilities don't matter for a file.
    pub(crate) const fn display_options_for_file(&self) -> DisplayOptions {
        DisplayOptions {
            is_monochrome: false,
            is_high_contrast: self.high_contrast,
            is_ascii: self.ascii,
            dims_with_gray: false,
        }
    }

    /// Returns the app's settings. `window_id` prefixes the names of the runs this process saves.
    pub(crate) fn launch_settings(
        &self,
        window_id: String,
        random_seed: u64,
        unlisted_lesson_files: Vec<String>,
    ) -> LaunchSettings {
        LaunchSettings {
            no_animation: self.no_animation,
            mouse_enabled: self.mouse,
            front_end: if self.is_plain() { FrontEnd::LineMode } else { FrontEnd::Terminal },
            window_id,
            random_seed,
            working_dir: env::current_dir().unwrap_or_default(),
            unlisted_lesson_files,
        }
    }
}

/// The values of `TERM` for terminals with at most 16 colors. We draw in monochrome on these
/// terminals, because a leader's orange would appear as red, which is the color of faults. `xterm`
/// and `screen` are not listed, because in practice they support 256 colors.
const TERMS_WITH_FEW_COLORS: [&str; 8] = [
    "linux",
    "linux-16color",
    "xterm-color",
    "xterm-16color",
    "screen.linux",
    "ansi",
    "vt100",
    "vt220",
];

fn term_is(name: &str) -> bool {
    env::var_os("TERM").is_some_and(|term| term == name)
}

/// Returns `true` if the locale's encoding is UTF-8, or if no locale is set.
fn locale_is_utf8() -> bool {
    for variable in ["LC_ALL", "LC_CTYPE", "LANG"] {
        let locale = env::var(variable).unwrap_or_default().to_uppercase();
        if !locale.is_empty() {
            return locale.contains("UTF-8") || locale.contains("UTF8");
        }
    }
    true
}
