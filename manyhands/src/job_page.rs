//! Addresses of a job's page: for everybody, and with a link for those who have it.

use platform::remote::address::Address;
use shared::ids::JobId;
use std::str::FromStr;
use submitter::connection::{ApiClient, LINK_PREFIX};

/// Hex digits of a link, after its prefix.
const LINK_DIGITS: usize = 32;

/// Address of a job's page, for other people.
pub(super) fn page_of(client: &ApiClient, job: JobId) -> String {
    format!("{}/jobs/{job}", site_of(client))
}

/// Address of the server, for other people. The address of this machine would not help them.
pub(super) fn site_of(client: &ApiClient) -> String {
    let own = client.address();
    let others = client.status().addresses.first();
    let others = others.filter(|_| own.is_loopback());
    let others = others.and_then(|address| address.parse::<Address>().ok());
    others.as_ref().unwrap_or(own).to_string()
}

/// Whether a text is the secret part of a link.
pub(super) fn is_link(text: &str) -> bool {
    text.strip_prefix(LINK_PREFIX).is_some_and(|digits| {
        digits.len() == LINK_DIGITS && digits.bytes().all(|digit| digit.is_ascii_hexdigit())
    })
}

/// A link with which others see a job and its result: `URL/jobs/ID#mhl_…`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SharedPage {
    pub(crate) address: Address,
    pub(crate) job: JobId,
    /// `mhl_` and 32 hex digits.
    pub(crate) link: String,
}

impl SharedPage {
    /// Reads a link, or the file that has it: other users of the machine can see the arguments of a
    /// command.
    pub(super) fn from_arg(text: &str) -> Result<Self, String> {
        if text.contains("://") {
            return text.parse::<Self>().map_err(str::to_owned);
        }
        let link = crate::small_file::read(text.as_ref()).map_err(|error| error.to_string())?;
        String::from_utf8_lossy(&link)
            .parse::<Self>()
            .map_err(str::to_owned)
    }
}

impl FromStr for SharedPage {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        read(text)
            .ok_or("a link looks like https://hands.example.org/jobs/ID#mhl_…; copy all of it")
    }
}

fn read(text: &str) -> Option<SharedPage> {
    let (page, link) = text.trim().split_once('#')?;
    let (address, job) = page.rsplit_once("/jobs/")?;
    Some(SharedPage {
        address: address.parse().ok()?,
        job: job.parse().ok()?,
        link: Some(link).filter(|link| is_link(link))?.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_names_server_job_and_secret() {
        let job = JobId([0xab; 32]);
        let text = format!(
            "https://hands.example.org:8443/jobs/{job}#mhl_{}",
            "1f".repeat(16)
        );
        let shared: SharedPage = text.parse().unwrap();
        assert_eq!(shared.address.text(), "https://hands.example.org:8443");
        assert_eq!((shared.job, shared.link.len()), (job, 36));
        assert_eq!(SharedPage::from_arg(&text), Ok(shared));
        let short = text.strip_suffix('f').unwrap();
        let (page, _) = text.split_once('#').unwrap();
        let other = text.replace("/jobs/", "/sources/");
        for bad in ["", page, short, &other, &text.replace("mhl_", "mh_")] {
            assert!(bad.parse::<SharedPage>().is_err(), "{bad}");
        }
    }
}
