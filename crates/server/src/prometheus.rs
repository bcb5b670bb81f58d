//! Prometheus's text format, for the metrics of coordinators and storage nodes. A volunteer, job or
//! address is never a label.

use crate::listener::CertificateEnd;
use axum::http::header::CONTENT_TYPE;
use axum::http::{Extensions, HeaderName};
use std::fmt::{Display, Write as _};

/// The header of an answer with metrics.
pub const HEADER: (HeaderName, &str) = (CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8");

/// Metrics, family by family.
#[derive(Debug, Default)]
pub struct Text(String);

impl Text {
    /// Begins with what every server has: the version of the program and, with TLS, the end of the
    /// certificate. `extensions` are those of the request.
    pub fn of_server(extensions: &Extensions) -> Self {
        let mut text = Self::default();
        let version = format!("version=\"{}\"", env!("CARGO_PKG_VERSION"));
        let name = "manyhands_build_info";
        text.family(name, "gauge", "The version of the program.");
        text.sample(name, &version, 1);
        let end = extensions.get().and_then(CertificateEnd::unix_seconds);
        if let Some(end) = end {
            text.gauge(
                "manyhands_tls_certificate_end_timestamp_seconds",
                "Unix time at which the server's TLS certificate ends.",
                end,
            );
        }
        text
    }

    /// Begins a family. Its samples must follow.
    pub fn family(&mut self, name: &str, kind: &str, help: &str) {
        writeln!(self.0, "# HELP {name} {help}\n# TYPE {name} {kind}")
            .expect("writing to a String cannot fail");
    }

    /// Adds one value. `labels` has no braces.
    pub fn sample(&mut self, name: &str, labels: &str, value: impl Display) {
        let labels = match labels {
            "" => String::new(),
            labels => format!("{{{labels}}}"),
        };
        writeln!(self.0, "{name}{labels} {value}").expect("writing to a String cannot fail");
    }

    /// Adds a family of one value that can go up and down.
    pub fn gauge(&mut self, name: &str, help: &str, value: impl Display) {
        self.family(name, "gauge", help);
        self.sample(name, "", value);
    }

    pub fn finish(self) -> String {
        self.0
    }
}
