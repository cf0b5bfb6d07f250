//! Display options shared by the subcommands that draw a screen.

use std::env;
use std::io::{self, IsTerminal};

use crate::app::LaunchSettings;
use crate::ui::DisplayOptions;

// A doc comment would replace the program's summary in `--help`.
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Display options")]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct DisplayFlags {
    /// Use line mode (for screen readers and scripts)
    #[arg(long, global = true)]
    plain: bool,
    /// Brighten the colors and never dim text (for projectors)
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
    /// Returns `true` if line mode was requested, or the terminal can't show a full screen.
    pub(crate) fn is_plain(&self) -> bool {
        self.plain || term_is("dumb")
    }

    /// Combines the flags with what the environment says about the terminal.
    pub(crate) fn display_options(&self) -> DisplayOptions {
        let no_color = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let lacks_unicode = term_is("linux") || io::stdout().is_terminal() && !locale_is_utf8();
        DisplayOptions {
            is_monochrome: no_color,
            is_high_contrast: self.high_contrast,
            is_ascii: self.ascii || lacks_unicode,
        }
    }

    /// Returns the app's settings. `window_id` prefixes the names of the runs this process saves.
    pub(crate) fn launch_settings(&self, window_id: String) -> LaunchSettings {
        LaunchSettings {
            no_animation: self.no_animation,
            mouse_enabled: self.mouse,
            window_id,
            working_dir: env::current_dir().unwrap_or_default(),
        }
    }
}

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
