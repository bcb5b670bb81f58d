//! End of the TLS certificate: shown in `/metrics`, and announced in the log.

use platform::clock::in_words;
use platform::remote::tls::end_of_certificate;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use shared::ids::{DAY_MS, UnixMs};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The log warns from this long before the end, ms. Programs that renew certificates do that
/// earlier: 30 days before the end of one for 90 days, 15 days for one for 45.
const WARN_MS: u64 = 7 * DAY_MS;

const RENEW: &str = "Renew it, then send SIGHUP. With --tls self-signed, start the server again";

/// When the certificate in use ends. Each request to a server with TLS has it in its extensions.
#[derive(Debug, Clone, Default)]
pub(crate) struct CertificateEnd {
    /// Unix time in seconds; 0 if it is not known.
    seconds: Arc<AtomicU64>,
}

impl CertificateEnd {
    /// Reads the end of a new certificate: the first in a PEM file is the server's own.
    pub(super) fn update(&self, pem: &[u8]) {
        let first = CertificateDer::pem_slice_iter(pem).next();
        let first = first.and_then(Result::ok);
        let end = first.and_then(|certificate| end_of_certificate(certificate.as_ref()).ok());
        let seconds = end.map_or(0, |end| end.as_secs());
        self.seconds.store(seconds, Ordering::Relaxed);
    }

    /// Unix time in seconds, if it is known.
    pub(crate) fn unix_seconds(&self) -> Option<u64> {
        let seconds = self.seconds.load(Ordering::Relaxed);
        (seconds > 0).then_some(seconds)
    }

    /// The warning for the log; `None` while the certificate lasts for more than a week.
    pub(super) fn warning(&self, now: UnixMs) -> Option<String> {
        let end = UnixMs(self.unix_seconds()?.saturating_mul(1000));
        let at = in_words(end);
        if end <= now {
            return Some(format!(
                "the TLS certificate has expired ({at} UTC): clients refuse this server. {RENEW}"
            ));
        }
        (end.since(now) < WARN_MS)
            .then(|| format!("the TLS certificate expires soon ({at} UTC). {RENEW}"))
    }
}

/// A certificate that lasts until the first day of this year, and its key, in PEM.
#[cfg(test)]
pub(super) fn make_certificate(year: i32) -> [String; 2] {
    let mut certificate = rcgen::CertificateParams::new(["localhost".to_owned()]).unwrap();
    certificate.not_after = rcgen::date_time_ymd(year, 1, 1);
    let key = rcgen::KeyPair::generate().unwrap();
    let certificate = certificate.self_signed(&key).unwrap();
    [certificate.pem(), key.serialize_pem()]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn end(year: i32) -> CertificateEnd {
        let [certificate, _] = make_certificate(year);
        let end = CertificateEnd::default();
        end.update(certificate.as_bytes());
        end
    }

    #[test]
    fn the_end_is_read_in_both_forms_that_certificates_have() {
        assert_eq!(end(2030).unix_seconds(), Some(1_893_456_000));
        assert_eq!(end(2060).unix_seconds(), Some(2_840_140_800));
        let unknown = end(2030);
        unknown.update(b"no certificate");
        assert_eq!(unknown.unix_seconds(), None);
    }

    #[test]
    fn the_log_warns_a_week_before_the_end() {
        let end = end(2030);
        let ends_at = 1_893_456_000_000;
        let warning = |at| end.warning(UnixMs(at));
        assert_eq!(warning(ends_at - 8 * DAY_MS), None);
        let soon = warning(ends_at - 6 * DAY_MS).unwrap();
        assert!(
            soon.contains("expires soon (2030-01-01 00:00 UTC)"),
            "{soon}"
        );
        let late = warning(ends_at).unwrap();
        assert!(late.contains("has expired"), "{late}");
    }
}
