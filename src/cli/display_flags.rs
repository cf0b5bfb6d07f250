//! Display options shared by the subcommands that draw a screen.

use std::env;
use std::io::{self, IsTerminal};

use crate::app::LaunchSettings;
use crate::ui::DisplayOptions;

// These structs have no doc comments because clap would show them as the subcommand's summary.

// Options that apply to exported images as well as to the screen.
#[derive(clap::Args, Clone, Copy, Debug, Default)]
pub(crate) struct AppearanceFlags {
    /// Never dim text (for projectors)
    #[arg(long, help_heading = "Display options")]
    high_contrast: bool,
    /// Draw with ASCII characters only
    #[arg(long, help_heading = "Display options")]
    ascii: bool,
}

// Options of the home screen and of the interactive subcommands.
#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct DisplayFlags {
    /// Use line mode (for screen readers and scripts)
    #[arg(long, help_heading = "Display options")]
    plain: bool,
    #[command(flatten)]
    pub(super) appearance: AppearanceFlags,
    /// Don't animate messages
    #[arg(long, help_heading = "Display options")]
    no_animation: bool,
    /// Click to select and deliver (disables text selection)
    #[arg(long, help_heading = "Display options")]
    mouse: bool,
}

// The arguments of an interactive subcommand, followed by the display options.
#[derive(clap::Args, Debug)]
pub(crate) struct WithDisplayFlags<A: clap::Args> {
    #[command(flatten)]
    args: A,
    #[command(flatten)]
    options: DisplayFlags,
}

impl<A: clap::Args> WithDisplayFlags<A> {
    /// Calls `subcommand` with its arguments and with the display options given on either side of
    /// its name. `leading` holds those that came before it.
    pub(crate) fn run_with_merged_flags<T>(
        &self,
        leading: &DisplayFlags,
        subcommand: impl FnOnce(&A, &DisplayFlags) -> T,
    ) -> T {
        let options = DisplayFlags {
            plain: self.options.plain || leading.plain,
            appearance: self.options.appearance.union(leading.appearance),
            no_animation: self.options.no_animation || leading.no_animation,
            mouse: self.options.mouse || leading.mouse,
        };
        subcommand(&self.args, &options)
    }
}

impl AppearanceFlags {
    /// Returns the flags that are set in `self` or in `other`.
    pub(crate) const fn union(self, other: Self) -> Self {
        Self {
            high_contrast: self.high_contrast || other.high_contrast,
            ascii: self.ascii || other.ascii,
        }
    }

    /// Combines the flags with what the environment says about the terminal.
    pub(crate) fn display_options(self) -> DisplayOptions {
        let no_color = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let lacks_unicode = term_is("linux") || io::stdout().is_terminal() && !locale_is_utf8();
        DisplayOptions {
            is_monochrome: no_color,
            is_high_contrast: self.high_contrast,
            is_ascii: self.ascii || lacks_unicode,
        }
    }
}

impl DisplayFlags {
    /// Returns `true` if line mode was requested, or the terminal can't show a full screen.
    pub(crate) fn is_plain(&self) -> bool {
        self.plain || term_is("dumb")
    }

    /// Returns the options for drawing the screen.
    pub(crate) fn display_options(&self) -> DisplayOptions {
        self.appearance.display_options()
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
