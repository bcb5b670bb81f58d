//! The outputs of a job as the chunks of a source.

use crate::error::ClientError;
use crate::input_chunks::{ChunkStream, stream_of};
use crate::reader::Outputs;
use crate::spool::{Piece, Spool};
use shared::job::leaf::Leaf;
use std::sync::Arc;
use submitter_core::folding::joining::Joining;

/// Outputs that are not empty, in the order of the tasks.
#[derive(Debug, Clone)]
pub struct JobOutputs {
    spool: Arc<Spool>,
    pieces: Arc<[Piece]>,
}

impl JobOutputs {
    /// They stay readable without their reader. The job must have no files.
    pub fn of(outputs: &mut Outputs<'_, Spool>) -> Result<Self, ClientError> {
        let pieces = outputs.tasks().into_iter().map(|output| output.stdout);
        let pieces = pieces.filter(|piece| piece.len > 0).collect();
        let spool = Arc::new(outputs.host().try_clone()?);
        Ok(Self { spool, pieces })
    }

    /// The outputs as chunks, with the hashes that were verified.
    pub fn leaves(&self) -> Vec<Leaf> {
        let leaf = |piece: &Piece| Leaf::Chunk {
            sha256: piece
                .sha256
                .expect("a collection stores outputs with their hashes"),
            len: piece.len,
        };
        self.pieces.iter().map(leaf).collect()
    }

    /// Reads the outputs.
    pub fn read(&self) -> ChunkStream {
        let Self { spool, pieces } = self.clone();
        stream_of(move |on_chunk| {
            for piece in pieces.iter() {
                let output = spool.read(Joining::Bytes, &[*piece])?;
                if on_chunk(output).is_break() {
                    break;
                }
            }
            Ok(())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collection::Host as _;
    use shared::ids::Digest;

    #[test]
    fn outputs_are_not_hashed_again() {
        let scratch = tempfile::tempdir().unwrap();
        let directory = scratch.path().join("outputs");
        let mut spool = Spool::new(&directory).unwrap();
        // Not the hash of the bytes, so the test shows that they are not hashed again.
        let sha256 = Digest::of(b"verified");
        let piece = spool.store(b"one", sha256).unwrap();
        let outputs = JobOutputs {
            spool: Arc::new(spool),
            pieces: Arc::from([piece]),
        };
        assert_eq!(outputs.leaves(), [Leaf::Chunk { sha256, len: 3 }]);
        std::fs::remove_dir(directory).unwrap();
    }
}
