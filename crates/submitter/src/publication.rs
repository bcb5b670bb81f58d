//! Publishes programs: uploads the original module, and signs the publication and its notes.

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use shared::api::programs::{ProgramView, PublishProgram, SignedNotes};
use shared::api::status::OverLimit;
use shared::crypto::codec::{Canonical as _, DecodeError};
use shared::ids::Digest;
use shared::program::Prog;
use shared::program::local::{LocalProgram, LocalProgramError};
use shared::program::notes::{Notes, NotesError, NotesStatement};
use submitter_core::page_error::{ErrorCode, PageError};

/// Section 0 with a length of 6 bytes, which are its name.
const EMPTY_CUSTOM_SECTION: &[u8] = b"\0\x06\x05files";

#[derive(Debug, thiserror::Error)]
pub enum PublishError {
    #[error("this publication is not allowed: {0}")]
    Prog(#[from] DecodeError),
    #[error(transparent)]
    Program(#[from] LocalProgramError),
    #[error(transparent)]
    TooLarge(#[from] OverLimit),
    #[error(transparent)]
    Notes(#[from] NotesError),
    #[error("a publication is signed with a submitter key, and there is none")]
    NoKey,
    #[error(
        "this server does not offer the program javascript, which runs scripts; use a module or a published policy"
    )]
    NoJavaScript,
    #[error(transparent)]
    Client(#[from] ClientError),
}

impl From<PublishError> for PageError {
    fn from(error: PublishError) -> Self {
        let code = match error {
            PublishError::Client(error) => return error.into(),
            PublishError::NoKey => ErrorCode::NoKey,
            PublishError::Prog(_)
            | PublishError::Program(_)
            | PublishError::TooLarge(_)
            | PublishError::NoJavaScript
            | PublishError::Notes(_) => ErrorCode::Program,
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
    let limits = &client.status().limits;
    limits.check_module(program.original.len() as u64)?;
    let prog = program.publication(key, ad_hoc);
    let manifest = program.manifest_bytes.clone();
    sign_and_publish(client, &prog, manifest, Some(&program.original)).await
}

/// Signs and sends a publication. Without `original`, the module must be public already.
pub(crate) async fn sign_and_publish<T: Transport>(
    client: &Client<T>,
    prog: &Prog,
    manifest: Vec<u8>,
    original: Option<&[u8]>,
) -> Result<ProgramView, PublishError> {
    prog.check()?;
    let signed = client.sign(prog.encode(client.chain())).await?;
    let publication = PublishProgram {
        prog: signed.ok_or(PublishError::NoKey)?,
        manifest,
    };
    if let Some(original) = original {
        let original = Bytes::copy_from_slice(original);
        client.put_blob(prog.original_sha256, original).await?;
    }
    Ok(client.publish(&publication).await?)
}

/// Publishes a module ad hoc, for a job with files or with more than 1 GiB of memory.
///
/// An earlier publication of the same module keeps its older rewriter, and the ledger derives the
/// name from the module. So the module then gets an empty custom section, and with it a new name.
pub async fn publish_for_files<T: Transport>(
    program: &LocalProgram,
    client: &Client<T>,
) -> Result<ProgramView, PublishError> {
    let view = publish(program, client, true).await?;
    // A new name must not undo the operator's withdrawal.
    if view.rewriter >= program.rewriter || view.withdrawn.is_some() {
        return Ok(view);
    }
    let original = [program.original.as_slice(), EMPTY_CUSTOM_SECTION].concat();
    let renamed = LocalProgram::new(original, Some(program.manifest_bytes.clone()))?;
    publish(&renamed, client, true).await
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
