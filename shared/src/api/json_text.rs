//! Serde for values that only a format like JSON can read, such as enums whose tag is inside:
//! `#[serde(with = "json_text")]`. Other formats get them as JSON text.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Writes the value, as text if the format is not human-readable.
pub fn serialize<T: Serialize, S: Serializer>(value: &T, serializer: S) -> Result<S::Ok, S::Error> {
    if serializer.is_human_readable() {
        return value.serialize(serializer);
    }
    let text = serde_json::to_string(value).map_err(serde::ser::Error::custom)?;
    serializer.serialize_str(&text)
}

/// Reads what [`serialize`] wrote.
pub fn deserialize<'de, T: DeserializeOwned, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<T, D::Error> {
    if deserializer.is_human_readable() {
        return T::deserialize(deserializer);
    }
    let text = String::deserialize(deserializer)?;
    serde_json::from_str(&text).map_err(serde::de::Error::custom)
}

#[cfg(test)]
mod tests {
    use crate::api::jobs::WaitingReason;
    use serde::{Deserialize, Serialize};

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Job {
        #[serde(with = "crate::api::json_text", default)]
        waiting: Option<WaitingReason>,
        /// Shows that reading ends at the right byte.
        last: u8,
    }

    #[test]
    fn every_reason_for_waiting_is_read_back_from_json_and_from_postcard() {
        let needed = 2;
        let reasons = [
            WaitingReason::Inputs { missing: 1 },
            WaitingReason::TooFewVolunteers {
                eligible: 1,
                needed,
                lacking: None,
                timed_out: false,
                policy: None,
                has_lone_votes: false,
            },
            WaitingReason::OneMoreIfDisagree {
                eligible: 2,
                trust: 3,
            },
            WaitingReason::TooFewNetworks {
                networks: 1,
                needed,
                has_lone_votes: false,
            },
            WaitingReason::TooFewProven { proven: 1, needed },
            WaitingReason::ProvenOnly {
                proven: 1,
                needed,
                lacking: None,
            },
            WaitingReason::PoolOnly {
                members: 1,
                needed,
                lacking: None,
            },
            WaitingReason::BUSY,
            WaitingReason::FEW_PROVEN,
            WaitingReason::Referee { tasks: 4 },
            WaitingReason::storage_quorum(true),
            WaitingReason::BLOB_STORE,
            WaitingReason::Draining,
        ];
        for waiting in reasons.map(Some).into_iter().chain([None]) {
            let job = Job { waiting, last: 7 };
            let bytes = postcard::to_vec(&job).unwrap();
            assert_eq!(postcard::from_bytes::<Job>(&bytes).unwrap(), job);
            let json = serde_json::to_value(&job).unwrap();
            assert_eq!(json["waiting"], serde_json::to_value(waiting).unwrap());
            assert_eq!(serde_json::from_value::<Job>(json).unwrap(), job);
        }
    }

    #[test]
    fn a_server_may_leave_the_reason_out() {
        let job: Job = serde_json::from_str(r#"{"last": 7}"#).unwrap();
        assert_eq!(job.waiting, None);
    }
}
