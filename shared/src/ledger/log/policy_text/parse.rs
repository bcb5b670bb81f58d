//! Parses tlog-policy files. Whatever the ledger does not support is refused with its line number.

use super::{MAX_WITNESSES, QuorumPolicy, Witness};
use crate::crypto::PublicKey as _;
use crate::ledger::entry::policy::MAX_TEXT_BYTES;
use crate::ledger::log::note::{SignatureKind, VKey, VKeyError};
use crate::ledger::log::text::{decimal, excerpt};

/// Longest name of a witness, bytes: the Policy entry stores its length in one byte.
const MAX_NAME: usize = 255;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyTextError {
    #[error("the policy has {0} bytes, at most {MAX_TEXT_BYTES} are possible")]
    TooLong(usize),
    #[error("the last line of the policy does not end with a newline")]
    OpenEnd,
    #[error("the policy has no {0} line")]
    Missing(&'static str),
    /// The text would be read as several parts.
    #[error("a name or URL of the policy has spaces, tabs or newlines")]
    Words,
    #[error("line {line} of the policy: {fault}")]
    Line {
        /// Counted from 1.
        line: usize,
        fault: PolicyFault,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyFault {
    /// Tabs are allowed.
    #[error("control characters are not allowed")]
    Control,
    #[error("{0:?} is none of log, witness, group and quorum")]
    Keyword(String),
    #[error("it should be: {0}")]
    Form(&'static str),
    #[error(transparent)]
    VKey(#[from] VKeyError),
    #[error("the signature type of this key is {found:#04x}, it should be {expected:#04x}")]
    Kind { expected: u8, found: u8 },
    #[error("the key of {0:?} stands here again")]
    SameKey(String),
    /// Too long, or the predefined name `none`.
    #[error("{0:?} cannot be a name")]
    Name(String),
    #[error("the name {0:?} is taken")]
    SameName(String),
    #[error("{url:?} is no address: {reason}")]
    Url { url: String, reason: &'static str },
    #[error("there is a {0} line already; the ledger has one")]
    Second(&'static str),
    #[error("there are more than {MAX_WITNESSES} witnesses")]
    TooManyWitnesses,
    #[error("the group must list all witnesses, in the order of their lines, and nothing else")]
    Members,
    #[error("{0:?} is neither all nor any nor a number from 1 to the number of members")]
    Threshold(String),
    /// Two quorums could have no witness in common.
    #[error(
        "{threshold} of {members} is not more than half: two quorums could sign different logs"
    )]
    NoMajority { threshold: usize, members: usize },
    #[error("the quorum must be the group {0:?}")]
    Quorum(String),
    #[error("the {0} line must stand further up")]
    Order(&'static str),
}

#[derive(Default)]
struct Draft {
    log: Option<(VKey, Option<String>)>,
    witnesses: Vec<Witness>,
    group: Option<(String, usize)>,
    has_quorum: bool,
}

impl QuorumPolicy {
    /// Parses a policy. Comments, empty lines, tabs and the words `all` and `any` are allowed, as
    /// in the specification.
    pub fn parse(text: &str) -> Result<Self, PolicyTextError> {
        if text.len() > MAX_TEXT_BYTES {
            return Err(PolicyTextError::TooLong(text.len()));
        }
        let mut draft = Draft::default();
        if !text.is_empty() {
            let lines = text.strip_suffix('\n').ok_or(PolicyTextError::OpenEnd)?;
            for (line, text) in (1..).zip(lines.split('\n')) {
                let added = draft.add(text);
                added.map_err(|fault| PolicyTextError::Line { line, fault })?;
            }
        }
        let (log, log_url) = draft.log.ok_or(PolicyTextError::Missing("log"))?;
        let (group, threshold) = draft.group.ok_or(PolicyTextError::Missing("group"))?;
        if !draft.has_quorum {
            return Err(PolicyTextError::Missing("quorum"));
        }
        Ok(Self {
            log,
            log_url,
            witnesses: draft.witnesses,
            group,
            threshold,
        })
    }
}

impl Draft {
    fn add(&mut self, line: &str) -> Result<(), PolicyFault> {
        if line
            .bytes()
            .any(|byte| byte.is_ascii_control() && byte != b'\t')
        {
            return Err(PolicyFault::Control);
        }
        let words = line.split([' ', '\t']).filter(|word| !word.is_empty());
        let words: Vec<&str> = words.collect();
        match words.as_slice() {
            [] => Ok(()),
            [first, ..] if first.starts_with('#') => Ok(()),
            ["log", vkey] => self.add_log(vkey, None),
            ["log", vkey, url] => self.add_log(vkey, Some(url)),
            ["log", ..] => Err(PolicyFault::Form("log <vkey> [<url>]")),
            ["witness", name, vkey] => self.add_witness(name, vkey, None),
            ["witness", name, vkey, url] => self.add_witness(name, vkey, Some(url)),
            ["witness", ..] => Err(PolicyFault::Form("witness <name> <vkey> [<url>]")),
            ["group", name, threshold, members @ ..] if !members.is_empty() => {
                self.add_group(name, threshold, members)
            }
            ["group", ..] => Err(PolicyFault::Form("group <name> <number> <witness>...")),
            ["quorum", name] => self.add_quorum(name),
            ["quorum", ..] => Err(PolicyFault::Form("quorum <group>")),
            [other, ..] => Err(PolicyFault::Keyword(excerpt(other))),
        }
    }

    fn add_log(&mut self, vkey: &str, url: Option<&str>) -> Result<(), PolicyFault> {
        if self.log.is_some() {
            return Err(PolicyFault::Second("log"));
        }
        let vkey = self.new_key(vkey, SignatureKind::Ed25519)?;
        self.log = Some((vkey, url.map(checked_url).transpose()?));
        Ok(())
    }

    fn add_witness(
        &mut self,
        name: &str,
        vkey: &str,
        url: Option<&str>,
    ) -> Result<(), PolicyFault> {
        if self.group.is_some() {
            return Err(PolicyFault::Order("witness"));
        }
        if self.witnesses.len() == MAX_WITNESSES {
            return Err(PolicyFault::TooManyWitnesses);
        }
        self.check_new_name(name)?;
        let vkey = self.new_key(vkey, SignatureKind::Cosignature)?;
        self.witnesses.push(Witness {
            name: name.to_owned(),
            vkey,
            url: url.map(checked_url).transpose()?,
        });
        Ok(())
    }

    fn add_group(
        &mut self,
        name: &str,
        threshold: &str,
        members: &[&str],
    ) -> Result<(), PolicyFault> {
        if self.group.is_some() {
            return Err(PolicyFault::Second("group"));
        }
        self.check_new_name(name)?;
        let witnesses = self.witnesses.iter().map(|witness| witness.name.as_str());
        if !witnesses.eq(members.iter().copied()) {
            return Err(PolicyFault::Members);
        }
        let members = members.len();
        let threshold = match threshold {
            "any" => 1,
            "all" => members,
            number => decimal(number)
                .and_then(|number| usize::try_from(number).ok())
                .filter(|number| (1..=members).contains(number))
                .ok_or_else(|| PolicyFault::Threshold(excerpt(number)))?,
        };
        if threshold * 2 <= members {
            return Err(PolicyFault::NoMajority { threshold, members });
        }
        self.group = Some((name.to_owned(), threshold));
        Ok(())
    }

    fn add_quorum(&mut self, name: &str) -> Result<(), PolicyFault> {
        if self.has_quorum {
            return Err(PolicyFault::Second("quorum"));
        }
        match &self.group {
            None => Err(PolicyFault::Order("group")),
            Some((group, _)) if group != name => Err(PolicyFault::Quorum(excerpt(group))),
            Some(_) => {
                self.has_quorum = true;
                Ok(())
            }
        }
    }

    fn check_new_name(&self, name: &str) -> Result<(), PolicyFault> {
        if name == "none" || name.len() > MAX_NAME {
            return Err(PolicyFault::Name(excerpt(name)));
        }
        if self.witnesses.iter().any(|witness| witness.name == name) {
            return Err(PolicyFault::SameName(name.to_owned()));
        }
        Ok(())
    }

    /// Parses a key, which must differ from all other keys of the policy.
    fn new_key(&self, vkey: &str, expected: SignatureKind) -> Result<VKey, PolicyFault> {
        let vkey: VKey = vkey.parse()?;
        if vkey.kind() != expected {
            return Err(PolicyFault::Kind {
                expected: expected.byte(),
                found: vkey.kind().byte(),
            });
        }
        let log = self.log.iter().map(|(log, _)| log);
        let mut known = log.chain(self.witnesses.iter().map(|witness| &witness.vkey));
        match known.find(|known| known.key_bytes() == vkey.key_bytes()) {
            Some(known) => Err(PolicyFault::SameKey(known.name().to_owned())),
            None => Ok(vkey),
        }
    }
}

/// Accepts a URL with a scheme and a host, and optionally a port and a path.
fn checked_url(url: &str) -> Result<String, PolicyFault> {
    match url_fault(url) {
        None => Ok(url.to_owned()),
        Some(reason) => Err(PolicyFault::Url {
            url: excerpt(url),
            reason,
        }),
    }
}

fn url_fault(url: &str) -> Option<&'static str> {
    let rest = url
        .strip_prefix("https://")
        .or_else(|| url.strip_prefix("http://"));
    let Some(rest) = rest else {
        return Some("it must begin with http:// or https://");
    };
    if !rest.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Some("it has characters that must be percent-encoded");
    }
    if rest.contains(['?', '#', '\\', '"', '<', '>', '^', '`', '{', '|', '}']) {
        return Some("it must have neither query nor fragment nor characters that no path has");
    }
    let authority = rest.split('/').next().unwrap_or_default();
    // An IPv6 address is in brackets, because it contains colons.
    let (host, port) = match authority.strip_prefix('[').map(|rest| rest.split_once(']')) {
        Some(Some((host, port))) => (Some(host).filter(|host| is_ipv6(host)), port),
        Some(None) => (None, ""),
        None => {
            let end = authority.find(':').unwrap_or(authority.len());
            let (host, port) = authority.split_at(end);
            (Some(host).filter(|host| is_host_name(host)), port)
        }
    };
    if host.is_none() {
        return Some("it has no proper host name or address");
    }
    let is_port = |digits| decimal(digits).is_some_and(|port| (1..=65_535).contains(&port));
    if !port.is_empty() && !port.strip_prefix(':').is_some_and(is_port) {
        return Some("the port must be 1 to 65535");
    }
    None
}

fn is_host_name(host: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
    !host.is_empty() && host.len() <= 253 && host.bytes().all(is_allowed)
}

fn is_ipv6(host: &str) -> bool {
    host.parse::<std::net::Ipv6Addr>().is_ok()
}
