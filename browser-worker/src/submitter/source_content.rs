//! Reads a version of shared data for its page: the first rows, or all of it as a file. The client
//! checks each chunk against the signed version.

use super::api::Api;
use super::files::Progress;
use super::pieces::{Outputs, joined};
use super::pinned::Pinned;
use super::published_result::trusted_version;
use super::stop::Stop;
use super::zip::OutputFiles;
use page_protocol::submit::{Beginning, PageError};
use shared::ids::{Digest, SourceId};
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::source::assembly::Assembly;
use submitter::collection::Host as _;
use submitter_core::folding::joining::Joining;
use submitter_core::output_tree::OutputFile;
use web_sys::Blob;

#[derive(Debug)]
pub(super) struct SourceContent {
    id: SourceId,
    /// `NAME-VERSION`.
    stem: String,
    /// `None` for one that this version does not know.
    split: Option<SplitSpec>,
    chunks: Vec<(Digest, u64)>,
}

impl SourceContent {
    pub(super) async fn find(api: &Api, pinned: &Pinned, wanted: &str) -> Result<Self, PageError> {
        let (view, version) = trusted_version(api, pinned, wanted).await?;
        let chunks = api.source_chunks(&view.version).await?.into_iter();
        let chunks = chunks.filter_map(|leaf| match leaf {
            Leaf::Chunk { sha256, len } => Some((sha256, len)),
            Leaf::Range { .. } | Leaf::Subset { .. } => None,
        });
        Ok(Self {
            id: version.id,
            stem: format!("{}-{}", version.source.name, version.source.version),
            split: version.source.split.parse().ok(),
            chunks: chunks.collect(),
        })
    }

    pub(super) async fn beginning(&self, api: &Api) -> Result<Beginning, PageError> {
        let Some((sha256, len)) = self.chunks.first() else {
            return Ok(Beginning::Bytes);
        };
        let chunk = api.source_blob(self.id, *sha256, *len).await?;
        Ok(Beginning::of(
            &chunk,
            matches!(self.split, Some(SplitSpec::Csv { .. })),
        ))
    }

    /// A file and its name. It is a zip if the chunks cannot be joined, such as tables with
    /// different headers.
    pub(super) async fn download(
        &self,
        api: &Api,
        stop: &Stop,
        on_progress: impl Fn(u64, u64),
    ) -> Result<(Blob, String), PageError> {
        let progress = Progress::new(self.chunks.iter().map(|(_, len)| len).sum(), on_progress);
        progress.begin();
        let (mut outputs, mut files) = (Outputs::default(), Vec::<OutputFile<_>>::new());
        let mut assembly = None::<Assembly>;
        for (sha256, len) in &self.chunks {
            stop.check()?;
            let chunk = api.source_blob(self.id, *sha256, *len).await?;
            if !assembly
                .as_ref()
                .is_some_and(|assembly| assembly.can_append(&chunk))
            {
                assembly = self.split.as_ref().and_then(Assembly::new);
                let path = format!("{}-{:05}.{}", self.stem, files.len() + 1, self.ending());
                files.push(OutputFile {
                    path,
                    input: String::new(),
                    pieces: Vec::new(),
                });
            }
            let mut bytes = Vec::new();
            match &mut assembly {
                Some(assembly) => assembly.append(&chunk, &mut bytes),
                None => bytes.extend_from_slice(&chunk),
            }
            if let Some(file) = files.last_mut() {
                file.pieces.push(outputs.store(&bytes, *sha256)?);
            }
            progress.add(*len);
        }
        if let [file] = files.as_slice() {
            let joined = joined(Joining::Bytes, &file.pieces)?;
            return Ok((joined, format!("{}.{}", self.stem, self.ending())));
        }
        let files = OutputFiles {
            files,
            joining: Joining::Bytes,
        };
        Ok((
            files.zip(|_| !stop.is_set()).await?,
            format!("{}.zip", self.stem),
        ))
    }

    const fn ending(&self) -> &'static str {
        match self.split {
            Some(SplitSpec::Csv { .. }) => "csv",
            Some(SplitSpec::Lines { .. }) => "txt",
            Some(SplitSpec::Fasta { .. }) => "fasta",
            _ => "bin",
        }
    }
}
