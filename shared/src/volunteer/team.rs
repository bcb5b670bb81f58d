//! Teams of volunteers. A team is its id and its name, which its link has. It exists while it has
//! members.

use super::name::check_name;
use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8};
use crate::ids::{ChainId, NodeKey, TeamId, UnixMs};
use crate::job::{SignedError, read_signed, sign_structure, verify_signer};
use serde::{Deserialize, Serialize};

/// The team that a volunteer chooses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TeamChoice {
    /// Id of the team.
    pub id: TeamId,
    /// Name of the team, by the rule for names of volunteers. Empty to be in no team.
    pub name: String,
    /// Whether the team's ranking shows the volunteer.
    pub is_ranked: bool,
    /// Whether the pages of projects may name the team with this volunteer. Needs `is_ranked`.
    #[serde(default)]
    pub is_public: bool,
}

impl TeamChoice {
    /// The `ranked` field of LEDGER.md's Team, which the database has too.
    pub fn visibility(&self) -> u8 {
        u8::from(self.is_ranked) + u8::from(self.is_ranked && self.is_public)
    }
}

/// The team of a node (LEDGER.md section 2, Team). The latest one counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Membership {
    pub node_key: NodeKey,
    /// When it was signed.
    pub time_ms: UnixMs,
    pub team: TeamChoice,
}

impl Canonical for Membership {
    const LABEL: &'static [u8; 16] = b"manyhands/team/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.node_key.0);
        out.extend_from_slice(&self.time_ms.0.to_be_bytes());
        out.extend_from_slice(&self.team.id.0);
        put_var8(out, self.team.name.as_bytes());
        out.push(self.team.visibility());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (node_key, time_ms) = (NodeKey(reader.array("node_key")?), reader.time("time_ms")?);
        let (id, name) = (TeamId(reader.array("team_id")?), reader.text8("name")?);
        check_name(&name)?;
        let (is_ranked, is_public) = match reader.array("ranked")? {
            [0] => (false, false),
            [1] => (true, false),
            [2] => (true, true),
            [other] => {
                return Err(DecodeError::value(
                    "ranked",
                    other.to_string(),
                    "must be 0, 1 or 2",
                ));
            }
        };
        Ok(Self {
            node_key,
            time_ms,
            team: TeamChoice {
                id,
                name,
                is_ranked,
                is_public,
            },
        })
    }
}

impl Membership {
    /// Checks the name and returns the bytes of the statement and the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Result<Vec<u8>, DecodeError> {
        check_name(&self.team.name)?;
        Ok(sign_structure(self, chain, key))
    }

    /// Reads a statement for ledger `chain` that the node must have signed itself.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (membership, body, signature) = read_signed::<Self>(chain, bytes)?;
        verify_signer(&membership.node_key, body, &signature)?;
        Ok(membership)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_bit_of_a_membership_can_be_changed() {
        let (chain, key) = (ChainId::of_origin("o"), SecretKey::from_seed(&[1; 32]));
        let membership = Membership {
            node_key: key.node_key(),
            time_ms: UnixMs(5),
            team: TeamChoice {
                id: TeamId([2; 16]),
                name: "Class 7b".into(),
                is_ranked: true,
                is_public: true,
            },
        };
        let signed = membership.sign(chain, &key).unwrap();
        assert_eq!(
            Membership::decode_signed(chain, &signed).unwrap(),
            membership
        );
        for at in 0..signed.len() {
            let mut changed = signed.clone();
            changed[at] ^= 1;
            assert!(Membership::decode_signed(chain, &changed).is_err(), "{at}");
        }
    }
}
