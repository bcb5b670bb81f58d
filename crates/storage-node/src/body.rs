//! Encoding of a stored block body: each entry after its length (4 bytes, big-endian), the header
//! last.

pub(super) fn encode(entries: &[Vec<u8>], header: &[u8]) -> Vec<u8> {
    let len = entries.iter().map(|entry| entry.len() + 4).sum::<usize>();
    let mut body = Vec::with_capacity(len + header.len() + 4);
    for entry in entries.iter().map(Vec::as_slice).chain([header]) {
        // Cannot fail: the rules limit an entry to 65,535 bytes and were checked before.
        let len = u32::try_from(entry.len()).unwrap_or(u32::MAX);
        body.extend_from_slice(&len.to_be_bytes());
        body.extend_from_slice(entry);
    }
    body
}

/// Returns the entries, the header last, or `None` when the bytes are not a body.
pub(super) fn decode(mut body: &[u8]) -> Option<Vec<Vec<u8>>> {
    let mut entries = Vec::new();
    while let Some((len, rest)) = body.split_first_chunk() {
        let len = usize::try_from(u32::from_be_bytes(*len)).ok()?;
        let (entry, rest) = rest.split_at_checked(len)?;
        entries.push(entry.to_vec());
        body = rest;
    }
    (body.is_empty() && !entries.is_empty()).then_some(entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_reads_back_and_a_torn_one_does_not() {
        let entries = [b"one".to_vec(), Vec::new()];
        let body = encode(&entries, b"header");
        let all = [b"one".to_vec(), Vec::new(), b"header".to_vec()];
        assert_eq!(decode(&body).unwrap(), all);
        for len in 0..body.len() {
            let read = decode(&body[..len]);
            assert!(read.is_none_or(|read| read.len() < 3), "{len}");
        }
        assert!(decode(&[255; 9]).is_none());
    }
}
