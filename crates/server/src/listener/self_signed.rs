//! Certificate that a server makes for itself, for operators who have none.

use super::certificate::TlsFiles;
use super::certificate_addresses::addresses_of;
use super::certificate_end::CertificateEnd;
use anyhow::{Context as _, Result, ensure};
use platform::entropy::random_bytes;
use platform::own_address::{outward_addresses, own_addresses};
use platform::private_file;
use platform::remote::tls::SELF_SIGNED_CERTIFICATE;
use rcgen::{
    CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair,
    SerialNumber, date_time_ymd,
};
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use shared::ids::{DAY_MS, Digest, UnixMs};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// How long a new certificate lasts. Browsers allow public ones 398 days.
const LASTS: Duration = Duration::from_hours(397 * 24);
/// A certificate that ends sooner is replaced, ms.
const LEAST_LEFT_MS: u64 = 30 * DAY_MS;
/// Maximum number of names and addresses of a certificate. Earlier addresses are left out first.
const MAX_NAMES: usize = 64;
/// The owner that each certificate names.
const OWNER: &str = "Manyhands";

/// A certificate that this server has made, and its key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SelfSigned {
    pub files: TlsFiles,
    /// SHA-256 of the certificate, written as browsers show it: `AB:CD:…`.
    pub fingerprint: String,
}

impl SelfSigned {
    /// Opens the certificate in a folder. It is valid for all names and addresses of this machine
    /// that are known here, and for `told`, which people are told to use.
    ///
    /// Browsers warn of each new certificate. So a new one is made only if there is none, if it
    /// ends within 30 days, or if one of `told` is missing. Without `told`, people may use any name
    /// of this machine, and the addresses by which others reach it.
    pub fn open(folder: &Path, told: Vec<String>, now: UnixMs) -> Result<Self> {
        let used = if told.is_empty() {
            let addresses = outward_addresses().into_iter();
            let addresses = addresses.map(|address| address.to_string());
            addresses
                .chain(machine_names().filter(|name| !is_of_container(name)))
                .collect()
        } else {
            told
        };
        Self::open_for(folder, &used, names_of_this_machine(), now)
    }

    /// Opens a certificate that is valid for the names in `used`. A new one is valid for `further`
    /// names too.
    fn open_for(folder: &Path, used: &[String], further: Vec<String>, now: UnixMs) -> Result<Self> {
        let files = TlsFiles {
            cert: folder.join(SELF_SIGNED_CERTIFICATE),
            key: folder.join("tls.key"),
        };
        ensure!(
            !has_foreign_certificate(&files),
            "this coordinator has not made the certificate {}: use it with --tls-cert, or move it to another directory",
            files.cert.display()
        );
        let certificate = if let Some(certificate) = usable(&files, used, now) {
            certificate
        } else {
            let names = used.iter().cloned().chain(further);
            let names = names.chain(earlier_addresses(&files));
            make(&files, valid_names(names), now).with_context(|| {
                let folder = folder.display();
                format!("cannot make a TLS certificate in {folder}")
            })?
        };
        let fingerprint = Digest::of(&certificate).0.map(|byte| format!("{byte:02X}"));
        Ok(Self {
            files,
            fingerprint: fingerprint.join(":"),
        })
    }
}

fn names_of_this_machine() -> Vec<String> {
    let mut names = Vec::from(["localhost", "127.0.0.1", "::1"].map(str::to_owned));
    names.extend(machine_names());
    let addresses = own_addresses().into_iter();
    names.extend(addresses.map(|address| address.to_string()));
    names
}

/// The host name, also as many networks find it (RFC 6762).
fn machine_names() -> impl Iterator<Item = String> {
    let name = platform::own_address::host_name();
    let local = (!name.contains('.')).then(|| format!("{name}.local"));
    std::iter::once(name).chain(local)
}

/// Whether this is the host name of a container, which has its id of 12 hex digits. The next
/// container has another one, and nobody uses it.
fn is_of_container(name: &str) -> bool {
    let id = name.strip_suffix(".local").unwrap_or(name);
    id.len() == 12 && id.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// The names that a certificate can have, each once. Any text can be the name of a machine.
fn valid_names(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let valid = names.filter(|name| ServerName::try_from(name.as_str()).is_ok());
    let once = valid.filter(|name| seen.insert(name.clone()));
    once.take(MAX_NAMES).collect()
}

/// Whether the operator has put a certificate of another owner there. It must not be lost.
fn has_foreign_certificate(files: &TlsFiles) -> bool {
    read_certificate(files).is_some_and(|(_, certificate)| {
        let mut parts = certificate.windows(OWNER.len());
        !parts.any(|part| part == OWNER.as_bytes())
    })
}

/// Addresses of the certificate in the files. A laptop returns to networks where it was before, and
/// needs no new certificate there.
fn earlier_addresses(files: &TlsFiles) -> Vec<String> {
    let certificate = read_certificate(files);
    let addresses = certificate.map(|(_, certificate)| addresses_of(&certificate));
    let addresses = addresses.unwrap_or_default().into_iter();
    addresses.map(|address| address.to_string()).collect()
}

/// The file and the certificate in it.
fn read_certificate(files: &TlsFiles) -> Option<(Vec<u8>, CertificateDer<'static>)> {
    let pem = fs::read(&files.cert).ok()?;
    let certificate = CertificateDer::from_pem_slice(&pem).ok()?;
    Some((pem, certificate))
}

/// The certificate in the files, if clients accept it for all these names and for long enough.
fn usable(files: &TlsFiles, names: &[String], now: UnixMs) -> Option<CertificateDer<'static>> {
    let (pem, certificate) = read_certificate(files)?;
    // A backup may have brought back another key.
    let key = PrivateKeyDer::from_pem_slice(&fs::read(&files.key).ok()?).ok()?;
    let provider = platform::remote::tls::provider();
    CertifiedKey::from_der(vec![certificate.clone()], key, &provider).ok()?;
    let end = CertificateEnd::default();
    end.update(&pem);
    let end = UnixMs(end.unix_seconds()?.saturating_mul(1000));
    let has_all_names = {
        let parsed = ParsedCertificate::try_from(&certificate).ok()?;
        // Names that no certificate can have are left out of each.
        let mut names = names
            .iter()
            .filter_map(|name| ServerName::try_from(name.as_str()).ok());
        names.all(|name| verify_server_name(&parsed, &name).is_ok())
    };
    (has_all_names && end.since(now) >= LEAST_LEFT_MS).then_some(certificate)
}

fn make(files: &TlsFiles, names: Vec<String>, now: UnixMs) -> Result<CertificateDer<'static>> {
    let mut certificate = CertificateParams::new(names)?;
    certificate.distinguished_name = DistinguishedName::new();
    let name = &mut certificate.distinguished_name;
    name.push(DnType::CommonName, OWNER);
    // Firefox refuses two certificates with one number, and by default it comes from the key.
    certificate.serial_number = Some(SerialNumber::from_slice(&random_bytes::<16>()));
    // The clocks of visitors may be late.
    let begin = Duration::from_millis(now.0.saturating_sub(DAY_MS));
    certificate.not_before = date_time_ymd(1970, 1, 1) + begin;
    certificate.not_after = certificate.not_before + LASTS;
    // `manyhands` accepts no certificate of a CA from a server, and Apple's systems none without a
    // purpose.
    certificate.is_ca = IsCa::ExplicitNoCa;
    certificate.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let certificate = certificate.self_signed(&read_or_make_key(&files.key)?)?;
    private_file::replace(&files.cert, certificate.pem().as_bytes())?;
    Ok(certificate.into())
}

/// The key in the file. It is never replaced, because the operator may have put it there.
fn read_or_make_key(file: &Path) -> Result<KeyPair> {
    let named = || {
        let file = file.display();
        format!("cannot use the key {file}; without that file, a new key is made")
    };
    if file.exists() {
        let pem = fs::read_to_string(file).with_context(named)?;
        return KeyPair::from_pem(&pem).with_context(named);
    }
    let key = KeyPair::generate()?;
    private_file::create(file, key.serialize_pem().as_bytes()).with_context(named)?;
    Ok(key)
}

#[cfg(test)]
mod tests {
    use super::super::certificate_end::make_certificate;
    use super::*;

    /// 15 January 2027.
    const NOW: UnixMs = UnixMs(1_800_000_000_000);

    /// Opens the certificate of a machine that is reached by `used` and also has `further` names.
    fn open_on(folder: &Path, used: &[&str], further: &[&str], now: UnixMs) -> SelfSigned {
        let [used, further] =
            [used, further].map(|names| names.iter().map(ToString::to_string).collect::<Vec<_>>());
        SelfSigned::open_for(folder, &used, further, now).unwrap()
    }

    fn open(folder: &Path, used: &[&str], now: UnixMs) -> SelfSigned {
        open_on(folder, used, &[], now)
    }

    #[test]
    fn a_certificate_is_kept_until_it_ends_soon_or_lacks_a_name() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tls");
        let names = ["localhost", "192.0.2.2"];
        let first = open(&folder, &names, NOW);
        assert_eq!(first.fingerprint.len(), 32 * 3 - 1);
        let kept = open(&folder, &["192.0.2.2"], NOW.plus(366 * DAY_MS));
        assert_eq!(kept, first);
        let renewed = open(&folder, &names, NOW.plus(367 * DAY_MS));
        assert_ne!(renewed.fingerprint, first.fingerprint);
    }

    #[test]
    fn networks_of_containers_come_and_go_without_a_new_certificate() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tls");
        let (house, containers) = (["192.0.2.2"], ["172.17.0.1"]);
        let first = open_on(&folder, &house, &["localhost"], NOW);
        let more = open_on(&folder, &house, &["localhost", "172.17.0.1"], NOW);
        assert_eq!(more, first);
        fs::remove_dir_all(&folder).unwrap();
        // A new certificate is valid there too.
        let both = open_on(&folder, &house, &containers, NOW);
        assert_eq!(open(&folder, &containers, NOW), both);
    }

    #[test]
    fn a_laptop_that_returns_to_a_network_needs_no_new_certificate() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tls");
        let (school, home) = (["192.0.2.2"], ["198.51.100.7"]);
        let first = open(&folder, &school, NOW);
        let number = |made: &SelfSigned| {
            let (_, certificate) = read_certificate(&made.files).unwrap();
            // After the version, which takes the first 13 bytes with what is around it.
            certificate[13..30].to_vec()
        };
        let first_number = number(&first);
        let second = open(&folder, &home, NOW);
        assert_ne!(second.fingerprint, first.fingerprint);
        assert_ne!(number(&second), first_number);
        for place in [school, home] {
            assert_eq!(open(&folder, &place, NOW), second);
        }
    }

    #[test]
    fn keys_and_certificates_of_the_operator_are_not_replaced() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tls");
        let [certificate, key] = make_certificate(2030);
        let files = open(&folder, &["localhost"], NOW).files;
        for name in ["192.0.2.2", "192.0.2.3"] {
            fs::write(&files.key, &key).unwrap();
            open(&folder, &[name], NOW);
            assert_eq!(fs::read_to_string(&files.key).unwrap(), key);
        }
        fs::write(&files.cert, &certificate).unwrap();
        let names = ["localhost".to_owned()];
        let refused = SelfSigned::open_for(&folder, &names, Vec::new(), NOW).unwrap_err();
        assert!(refused.to_string().contains("--tls-cert"), "{refused}");
        assert_eq!(fs::read_to_string(&files.cert).unwrap(), certificate);
    }

    #[test]
    fn only_containers_are_called_by_their_id() {
        assert!(is_of_container("3f2a9c01b7de"));
        assert!(is_of_container("3f2a9c01b7de.local"));
        assert!(!is_of_container("school-laptop"));
        assert!(!is_of_container("cafe"));
    }

    #[test]
    fn a_certificate_without_its_key_is_replaced() {
        let scratch = tempfile::tempdir().unwrap();
        let [folder, other] = ["tls", "other"].map(|name| scratch.path().join(name));
        let first = open(&folder, &["localhost"], NOW);
        let foreign = open(&other, &["localhost"], NOW);
        fs::copy(&foreign.files.key, &first.files.key).unwrap();
        let second = open(&folder, &["localhost"], NOW);
        assert_ne!(second.fingerprint, first.fingerprint);
        assert_eq!(open(&folder, &["localhost"], NOW), second);
    }

    #[test]
    fn a_machine_may_have_a_name_that_no_certificate_can_have() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tls");
        let names = ["localhost", "Ana's laptop", ""];
        let made = open(&folder, &names, NOW);
        assert_eq!(open(&folder, &names, NOW), made);
    }
}
