//! TLS settings of all outgoing connections: rustls with ring, the web's root certificates, those of
//! this system and the user's CA file. Also reads when a certificate expires.

use super::address::Address;
use der::asn1::{AnyRef, GeneralizedTime, UtcTime};
use der::{Decode as _, SliceReader, Tag, Tagged as _};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

/// File in a server's data directory with the certificate that the server has made for itself.
pub const SELF_SIGNED_CERTIFICATE: &str = "tls.pem";

#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("cannot read certificates from {path}: {reason}; --ca wants a PEM file")]
    CaFile { path: PathBuf, reason: String },
    #[error("{0} holds no certificate; --ca wants a PEM file with at least one")]
    CaEmpty(PathBuf),
}

/// The system's trust store, or else what `SSL_CERT_FILE` and `SSL_CERT_DIR` name
/// (`load_native_certs` of rustls-native-certs). A campus that inspects TLS has its CA there.
static OF_SYSTEM: LazyLock<Vec<CertificateDer<'static>>> = LazyLock::new(|| {
    let loaded = rustls_native_certs::load_native_certs();
    for error in &loaded.errors {
        tracing::debug!(%error, "reading the system's certificates");
    }
    loaded.certs
});

/// The cryptography of all TLS connections, also of incoming ones.
#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange, but object_store, rcgen and sqlx use it too"
)]
pub fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Sets the provider for libraries that make their own TLS settings. A second call does nothing.
pub fn install_provider() {
    let _ = provider().install_default();
}

/// Trusts the web's root certificates, those of this system, and every certificate in `ca`.
pub fn client_config(ca: Option<&Path>) -> Result<rustls::ClientConfig, TlsError> {
    trusting(&OF_SYSTEM, ca)
}

/// The same for one server. Reading the system's certificates would slow down every command, so
/// they are left out for plain http.
pub(super) fn config_for(
    server: &Address,
    ca: Option<&Path>,
) -> Result<rustls::ClientConfig, TlsError> {
    if server.is_tls() {
        client_config(ca)
    } else {
        trusting(&[], ca)
    }
}

fn trusting(
    of_system: &[CertificateDer<'static>],
    ca: Option<&Path>,
) -> Result<rustls::ClientConfig, TlsError> {
    let mut roots = rustls::RootCertStore {
        roots: webpki_roots::TLS_SERVER_ROOTS.to_vec(),
    };
    roots.add_parsable_certificates(of_system.iter().cloned());
    if let Some(path) = ca {
        add_file(&mut roots, path)?;
    }
    let config = rustls::ClientConfig::builder_with_provider(Arc::new(provider()))
        .with_safe_default_protocol_versions()
        .expect("ring offers TLS 1.2 and 1.3")
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(config)
}

/// End of a certificate's validity, as Unix time (RFC 5280, section 4.1).
pub fn end_of_certificate(certificate: &[u8]) -> der::Result<Duration> {
    let certificate = AnyRef::from_der(certificate)?;
    let contents = AnyRef::decode(&mut SliceReader::new(certificate.value())?)?;
    let mut fields = SliceReader::new(contents.value())?;
    // The version comes first, and is left out in version 1. The serial number follows.
    if AnyRef::decode(&mut fields)?.tag() != Tag::Integer {
        AnyRef::decode(&mut fields)?;
    }
    let _algorithm = AnyRef::decode(&mut fields)?;
    let _issuer = AnyRef::decode(&mut fields)?;
    let validity = AnyRef::decode(&mut fields)?;
    let mut times = SliceReader::new(validity.value())?;
    let _begin = AnyRef::decode(&mut times)?;
    let end = AnyRef::decode(&mut times)?;
    // Years from 2050 on are written as GeneralizedTime.
    if end.tag() == Tag::UtcTime {
        return Ok(end.decode_as::<UtcTime>()?.to_unix_duration());
    }
    Ok(end.decode_as::<GeneralizedTime>()?.to_unix_duration())
}

fn add_file(roots: &mut rustls::RootCertStore, path: &Path) -> Result<(), TlsError> {
    let unreadable = |reason: String| TlsError::CaFile {
        path: path.to_owned(),
        reason,
    };
    let pem = std::fs::read(path).map_err(|error| unreadable(error.to_string()))?;
    let mut found = false;
    for certificate in CertificateDer::pem_slice_iter(&pem) {
        let certificate = certificate.map_err(|error| unreadable(error.to_string()))?;
        roots
            .add(certificate)
            .map_err(|error| unreadable(error.to_string()))?;
        found = true;
    }
    if found {
        Ok(())
    } else {
        Err(TlsError::CaEmpty(path.to_owned()))
    }
}
