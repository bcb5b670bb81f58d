//! Log of a server on stderr.

use clap::{Args, ValueEnum};
use tracing_subscriber::filter::{EnvFilter, LevelFilter};

#[derive(Debug, Clone, Args)]
pub(super) struct LogArgs {
    /// Log format on stderr; set RUST_LOG=debug for more detail
    #[arg(long, value_name = "FORM", default_value = "text")]
    log_format: LogFormat,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum LogFormat {
    /// Lines of text
    Text,
    /// One JSON object per line
    Json,
}

impl LogArgs {
    pub(super) fn start(&self) {
        self.start_at(LevelFilter::INFO);
    }

    /// `level` applies unless `RUST_LOG` is set.
    pub(super) fn start_at(&self, level: LevelFilter) {
        let filter = EnvFilter::builder()
            .with_default_directive(level.into())
            .from_env_lossy();
        let log = tracing_subscriber::fmt()
            .with_writer(std::io::stderr)
            // If stderr is closed, logging must not panic. Reporting the failed write would panic.
            .log_internal_errors(false)
            .with_env_filter(filter);
        match self.log_format {
            LogFormat::Text => log.with_ansi(false).init(),
            LogFormat::Json => log.json().init(),
        }
    }
}
