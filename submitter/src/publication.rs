//! Publishes programs: uploads the original module, and signs the publication and its notes.

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use shared::api::programs::{ProgramView, PublishProgram, SignedNotes};
use shared::crypto::codec::{Canonical as _, DecodeError};
use shared::ids::Digest;
use shared::page::submit::{ErrorCode, PageError};
use shared::program::local::{LocalProgram, LocalProgramError};
use shared::program::notes::{Notes, NotesError, NotesStatement};
use std::borrow::Cow;

#[derive(Debug, thiserror::Error)]
pub enum PublishError {
    #[error("this publication is not allowed: {0}")]
    Prog(#[from] DecodeError),
    /// The module cannot be prepared for this coordinator.
    #[error(transparent)]
    Program(#[from] LocalProgramError),
    #[error(transparent)]
    Notes(#[from] NotesError),
    #[error("a publication is signed with a submitter key, and there is none")]
    NoKey,
    #[error(transparent)]
    Client(#[from] ClientError),
}

impl From<PublishError> for PageError {
    fn from(error: PublishError) -> Self {
        let code = match error {
            PublishError::Client(error) => return error.into(),
            PublishError::NoKey => ErrorCode::NoKey,
            PublishError::Prog(_) | PublishError::Program(_) | PublishError::Notes(_) => {
                ErrorCode::Program
            }
        };
        Self::new(code, error.to_string())
    }
}

/// Publishes a program under the name and version in its manifest. With `ad_hoc` it gets a
/// generated name, which any key may use for any module.
pub async fn publish<T: Transport>(
    program: &LocalProgram,
    client: &Client<T>,
    ad_hoc: bool,
) -> Result<ProgramView, PublishError> {
    let key = client.submitter_key().ok_or(PublishError::NoKey)?;
    let program = known_to(client.status().rewriter, program)?;
    let prog = program.publication(key, ad_hoc);
    prog.check()?;
    let signed = client.sign(prog.encode(client.chain())).await?;
    let publication = PublishProgram {
        prog: signed.ok_or(PublishError::NoKey)?,
        manifest: program.manifest_bytes.clone(),
    };
    let original = Bytes::from(program.original.clone());
    client.put_blob(prog.original_sha256, original).await?;
    Ok(client.publish(&publication).await?)
}

/// The program in a form that an older coordinator accepts: rewritten by the version that it knows.
fn known_to(newest: u16, program: &LocalProgram) -> Result<Cow<'_, LocalProgram>, PublishError> {
    if newest >= program.rewriter {
        return Ok(Cow::Borrowed(program));
    }
    let (original, manifest) = (program.original.clone(), program.manifest_bytes.clone());
    let older = LocalProgram::made_by(newest, original, Some(manifest))?;
    Ok(Cow::Owned(older))
}

/// Replaces the notes of a published program. Only the publisher's key may sign them.
pub async fn annotate<T: Transport>(
    program: &ProgramView,
    notes: Vec<u8>,
    client: &Client<T>,
) -> Result<ProgramView, PublishError> {
    Notes::parse(&notes)?;
    if program
        .notes
        .as_ref()
        .is_some_and(|before| before.notes == notes)
    {
        return Ok(program.clone());
    }
    let statement = NotesStatement {
        name: program.name.clone(),
        version: program.version.clone(),
        // The latest notes count, so all publishers use the coordinator's clock.
        time_ms: client.status().server_time_ms,
        notes_sha256: Digest::of(&notes),
    };
    let signed = client.sign(statement.encode(client.chain())).await?;
    let signed = SignedNotes {
        statement: signed.ok_or(PublishError::NoKey)?,
        notes,
    };
    let (name, version) = (&program.name, &program.version);
    Ok(client.set_notes(name, version, &signed).await?)
}
