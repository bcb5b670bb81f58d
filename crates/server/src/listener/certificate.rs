//! TLS certificate, which can be renewed while the server runs.

use super::certificate_end::CertificateEnd;
use super::self_signed::SelfSigned;
use anyhow::{Context as _, Result, anyhow};
use axum_server::tls_rustls::RustlsConfig;
use platform::clock::Clock;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio_util::task::AbortOnDropHandle;

/// How often the log warns of a certificate that ends soon.
const WARN_EVERY: Duration = Duration::from_hours(24);

/// TLS files, in PEM.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TlsFiles {
    /// Certificate chain.
    pub cert: PathBuf,
    /// Private key.
    pub key: PathBuf,
}

/// TLS settings of a server. New connections get the newest certificate.
#[derive(Debug, Clone)]
pub struct Tls {
    pub(super) config: RustlsConfig,
    pub(super) end: CertificateEnd,
    /// Whether browsers are told to insist on TLS.
    pub(super) hsts: bool,
}

/// The certificate and key in use.
#[derive(Debug)]
pub struct Certificate {
    tls: Option<Tls>,
    /// Of a self-signed certificate.
    fingerprint: Option<String>,
    _watching: AbortOnDropHandle<()>,
}

impl Certificate {
    /// Reads certificate and key, if TLS is wanted. Reads them again each time `reload` is
    /// notified, and warns in the log before the certificate ends.
    pub async fn open(files: Option<TlsFiles>, reload: Arc<Notify>, clock: Clock) -> Result<Self> {
        let tls = match &files {
            Some(files) => {
                let opened = Tls::open(files).await;
                let opened = opened.map_err(|error| anyhow!(describe(&error)));
                Some(opened.with_context(|| unusable(files))?)
            }
            None => None,
        };
        let watching = watch(files.zip(tls.clone()), reload, clock);
        Ok(Self {
            tls,
            fingerprint: None,
            _watching: AbortOnDropHandle::new(tokio::spawn(watching)),
        })
    }

    /// Like [`open`](Self::open), for a certificate that browsers warn of. They are not told to
    /// insist on TLS, because their users could not continue then (RFC 6797, section 12.1).
    pub async fn open_self_signed(
        made: SelfSigned,
        reload: Arc<Notify>,
        clock: Clock,
    ) -> Result<Self> {
        let mut opened = Self::open(Some(made.files), reload, clock).await?;
        opened.fingerprint = Some(made.fingerprint);
        if let Some(tls) = &mut opened.tls {
            tls.hsts = false;
        }
        Ok(opened)
    }

    /// Settings for a server, if it speaks TLS.
    pub fn tls(&self) -> Option<Tls> {
        self.tls.clone()
    }

    /// Fingerprint of a self-signed certificate, for people to compare.
    pub fn fingerprint(&self) -> Option<String> {
        self.fingerprint.clone()
    }
}

impl Tls {
    async fn open(files: &TlsFiles) -> io::Result<Self> {
        let (cert, key) = files.read().await?;
        let end = CertificateEnd::default();
        end.update(&cert);
        let config = RustlsConfig::from_pem(cert, key).await?;
        Ok(Self {
            config,
            end,
            hsts: true,
        })
    }

    /// Reads the files again. Changes nothing if they cannot be used.
    async fn reload(&self, files: &TlsFiles) -> io::Result<()> {
        let (cert, key) = files.read().await?;
        self.config.reload_from_pem(cert.clone(), key).await?;
        self.end.update(&cert);
        Ok(())
    }
}

impl TlsFiles {
    async fn read(&self) -> io::Result<(Vec<u8>, Vec<u8>)> {
        Ok((read(&self.cert).await?, read(&self.key).await?))
    }
}

/// Reads a file. The error names it.
async fn read(path: &Path) -> io::Result<Vec<u8>> {
    let named = |error: io::Error| {
        let words = format!("{}: {error}", path.display());
        io::Error::new(error.kind(), words)
    };
    tokio::fs::read(path).await.map_err(named)
}

fn unusable(TlsFiles { cert, key }: &TlsFiles) -> String {
    let (cert, key) = (cert.display(), key.display());
    format!("cannot use the TLS certificate {cert} with the key {key}")
}

/// Describes an error. rustls has only one for a server without certificates and for a peer that
/// sent none.
fn describe(error: &io::Error) -> String {
    let cause = error.get_ref().and_then(|cause| cause.downcast_ref());
    match cause {
        Some(rustls::Error::NoCertificatesPresented) => {
            "there is no certificate in PEM form in that file".to_owned()
        }
        _ => error.to_string(),
    }
}

/// Reads the files again when notified, and warns before the certificate ends. Never returns.
async fn watch(in_use: Option<(TlsFiles, Tls)>, reload: Arc<Notify>, clock: Clock) {
    let Some((files, tls)) = in_use else {
        loop {
            reload.notified().await;
            tracing::info!("nothing to read again: this server has no TLS certificate");
        }
    };
    let mut every = tokio::time::interval(WARN_EVERY);
    loop {
        tokio::select! {
            () = reload.notified() => match tls.reload(&files).await {
                Ok(()) => tracing::info!("the TLS certificate was read again"),
                Err(error) => tracing::error!(
                    error = describe(&error),
                    "{}; the previous one stays in use",
                    unusable(&files)
                ),
            },
            _ = every.tick() => {}
        }
        if let Some(warning) = tls.end.warning(clock.now()) {
            tracing::warn!("{warning}");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::certificate_end::make_certificate;
    use super::*;
    use std::fs;

    /// Files in a new folder.
    fn files() -> (tempfile::TempDir, TlsFiles) {
        platform::remote::tls::install_provider();
        let folder = tempfile::tempdir().unwrap();
        let [cert, key] = ["cert.pem", "key.pem"].map(|name| folder.path().join(name));
        (folder, TlsFiles { cert, key })
    }

    /// Writes a certificate that lasts until this year.
    fn renew(files: &TlsFiles, year: i32) {
        let [cert, key] = make_certificate(year);
        fs::write(&files.cert, cert).unwrap();
        fs::write(&files.key, key).unwrap();
    }

    #[tokio::test]
    async fn a_file_without_a_certificate_is_named() {
        let (_folder, files) = files();
        renew(&files, 2030);
        fs::write(&files.cert, "no certificate\n").unwrap();
        let refused = Certificate::open(Some(files), Arc::default(), Clock::System).await;
        let refused = format!("{:#}", refused.unwrap_err());
        assert!(refused.contains("no certificate in PEM form"), "{refused}");
    }

    #[tokio::test]
    async fn the_end_is_that_of_the_certificate_in_use() {
        let (_folder, files) = files();
        renew(&files, 2030);
        let tls = Tls::open(&files).await.unwrap();
        assert_eq!(tls.end.unix_seconds(), Some(1_893_456_000));
        renew(&files, 2060);
        tls.reload(&files).await.unwrap();
        assert_eq!(tls.end.unix_seconds(), Some(2_840_140_800));
        fs::write(&files.cert, "no certificate\n").unwrap();
        assert!(tls.reload(&files).await.is_err());
        assert_eq!(tls.end.unix_seconds(), Some(2_840_140_800));
    }
}
