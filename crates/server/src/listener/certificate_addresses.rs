//! IP addresses for which a certificate is valid.

use der::asn1::AnyRef;
use der::{Decode as _, Reader as _, SliceReader, Tag, TagNumber, Tagged as _};
use std::net::IpAddr;

/// Id of the extension with names and addresses, 2.5.29.17 (RFC 5280, section 4.2.1.6).
const SUBJECT_ALT_NAME: &[u8] = &[0x55, 0x1D, 0x11];
/// Tag of the extensions among the fields of a certificate.
const EXTENSIONS: Tag = Tag::ContextSpecific {
    constructed: true,
    number: TagNumber(3),
};
/// Tag of an IP address among the names.
const IP_ADDRESS: Tag = Tag::ContextSpecific {
    constructed: false,
    number: TagNumber(7),
};

/// The addresses of a certificate, in their order. Empty if it cannot be read.
pub(super) fn addresses_of(certificate: &[u8]) -> Vec<IpAddr> {
    let names = alternative_names(certificate).unwrap_or_default();
    let addresses = names.iter().filter(|name| name.tag() == IP_ADDRESS);
    addresses.filter_map(|name| address(name.value())).collect()
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from))
        .ok()
}

fn alternative_names(certificate: &[u8]) -> Option<Vec<AnyRef<'_>>> {
    let certificate = parts(certificate)?;
    let signed = parts(certificate.first()?.value())?;
    let fields = parts(signed.first()?.value())?;
    let extensions = fields.iter().find(|field| field.tag() == EXTENSIONS)?;
    let extensions = parts(extensions.value())?;
    for extension in parts(extensions.first()?.value())? {
        // The id, perhaps whether it is critical, and the value.
        let extension = parts(extension.value())?;
        if extension.first()?.value() == SUBJECT_ALT_NAME {
            let names = parts(extension.last()?.value())?;
            return parts(names.first()?.value());
        }
    }
    None
}

/// The values that follow on each other in these bytes.
fn parts(bytes: &[u8]) -> Option<Vec<AnyRef<'_>>> {
    let mut reader = SliceReader::new(bytes).ok()?;
    let mut parts = Vec::new();
    while !reader.is_finished() {
        parts.push(AnyRef::decode(&mut reader).ok()?);
    }
    Some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_and_names_are_left_out() {
        let names = ["localhost", "192.0.2.2", "::1", "example.org"].map(str::to_owned);
        let made = rcgen::generate_simple_self_signed(names).unwrap();
        let expected = ["192.0.2.2", "::1"].map(|address| address.parse::<IpAddr>().unwrap());
        assert_eq!(addresses_of(made.cert.der()), expected);
        let without = rcgen::generate_simple_self_signed(Vec::<String>::new()).unwrap();
        assert_eq!(addresses_of(without.cert.der()), Vec::<IpAddr>::new());
    }

    #[test]
    fn what_is_no_certificate_has_no_address() {
        for bytes in [&b""[..], b"\x30", b"\x30\x00", b"no certificate"] {
            assert!(addresses_of(bytes).is_empty());
        }
    }
}
