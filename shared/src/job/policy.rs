//! Selection policies: how volunteers are chosen for a job's tasks (TRUST.md section 3).

use crate::crypto::codec::{DecodeError, Reader, put_var8};
use crate::ids::Digest;
use serde::{Deserialize, Serialize};

/// How volunteers are chosen.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Policy {
    /// Weighted by accepted votes and speed.
    Balanced,
    /// Uniform over eligible nodes.
    Random,
    /// Nodes that are expected to finish first.
    Fast,
    /// Only proven nodes.
    Proven,
    /// As many different networks, engines and machines as possible.
    Diverse,
    /// Only members of a private group.
    Pool(String),
    /// Weighted by a published program (see [`selection`](crate::selection)).
    Program(PolicyProgram),
}

/// A published selection policy, named by the hashes in its Prog.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct PolicyProgram {
    /// SHA-256 of the module that runs.
    pub module_sha256: Digest,
    /// SHA-256 of the manifest, which holds the script of a policy in JavaScript.
    pub manifest_sha256: Digest,
}

impl Policy {
    /// The program that weighs the volunteers, if this policy is one.
    pub const fn program(&self) -> Option<PolicyProgram> {
        match self {
            Self::Program(program) => Some(*program),
            _ => None,
        }
    }

    const fn number(&self) -> u8 {
        match self {
            Self::Balanced => 0,
            Self::Random => 1,
            Self::Fast => 2,
            Self::Proven => 3,
            Self::Diverse => 4,
            Self::Pool(_) => 5,
            Self::Program(_) => 6,
        }
    }

    pub(super) fn pool(&self) -> &str {
        if let Self::Pool(name) = self {
            name
        } else {
            ""
        }
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        out.push(self.number());
        put_var8(out, self.pool().as_bytes());
        if let Self::Program(program) = self {
            out.extend_from_slice(&program.module_sha256.0);
            out.extend_from_slice(&program.manifest_sha256.0);
        }
    }

    pub(super) fn decode(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let number = reader.u8("policy")?;
        let pool = reader.text8("pool")?;
        if (number == 5) == pool.is_empty() {
            return Err(DecodeError::value(
                "pool",
                pool,
                "must be empty exactly unless policy is 5",
            ));
        }
        Ok(match number {
            0 => Self::Balanced,
            1 => Self::Random,
            2 => Self::Fast,
            3 => Self::Proven,
            4 => Self::Diverse,
            5 => Self::Pool(pool),
            6 => Self::Program(PolicyProgram {
                module_sha256: Digest(reader.array("policy_module_sha256")?),
                manifest_sha256: Digest(reader.array("policy_manifest_sha256")?),
            }),
            _ => return Err(DecodeError::value("policy", number, "must be 0 to 6")),
        })
    }
}

impl std::fmt::Display for Policy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Balanced => "balanced",
            Self::Random => "random",
            Self::Fast => "fast",
            Self::Proven => "proven",
            Self::Diverse => "diverse",
            Self::Pool(name) => return write!(f, "pool:{name}"),
            Self::Program(program) => {
                let (module, manifest) = (program.module_sha256, program.manifest_sha256);
                return write!(f, "program:{module}:{manifest}");
            }
        })
    }
}

impl std::str::FromStr for Policy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Some(hashes) = text.strip_prefix("program:") {
            return parse_hashes(hashes).map(Self::Program).ok_or_else(|| {
                format!("the policy {text:?} must be program:MODULE_SHA256:MANIFEST_SHA256")
            });
        }
        Ok(match text {
            "balanced" => Self::Balanced,
            "random" => Self::Random,
            "fast" => Self::Fast,
            "proven" => Self::Proven,
            "diverse" => Self::Diverse,
            _ => match text.strip_prefix("pool:") {
                Some(name) if (1..=255).contains(&name.len()) => Self::Pool(name.to_owned()),
                _ => {
                    return Err(format!(
                        "unknown policy {text:?}; use balanced, random, fast, proven, diverse or pool:NAME"
                    ));
                }
            },
        })
    }
}

fn parse_hashes(text: &str) -> Option<PolicyProgram> {
    let (module, manifest) = text.split_once(':')?;
    Some(PolicyProgram {
        module_sha256: module.parse().ok()?,
        manifest_sha256: manifest.parse().ok()?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_of_a_policy_program_has_both_hashes_and_reads_back() {
        let policy = Policy::Program(PolicyProgram {
            module_sha256: Digest([0xab; 32]),
            manifest_sha256: Digest([0xcd; 32]),
        });
        let half = format!("program:{}", "ab".repeat(32));
        let text = format!("{half}:{}", "cd".repeat(32));
        assert_eq!(policy.to_string(), text);
        assert_eq!(text.parse::<Policy>(), Ok(policy));
        for bad in [format!("{half}:cd"), format!("{text}:"), half] {
            let error = bad.parse::<Policy>().unwrap_err();
            assert!(error.contains("MODULE_SHA256:MANIFEST_SHA256"), "{error}");
        }
    }
}
