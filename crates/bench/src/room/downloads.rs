//! What stand-ins fetch. Each file is really fetched once for all of them. Each then waits for as
//! long as the bytes take on a shared link.

use super::Room;
use super::scenarios::Program;
use crate::process::http_client;
use anyhow::Result;
use reqwest::RequestBuilder;
use reqwest::header::ACCEPT_ENCODING;
use shared::api::programs::Preloads;
use shared::api::routes::{self, Request};
use shared::guest::files::FileList;
use shared::ids::Digest;
use shared::volunteer::protocol::{AssignedInput, Assignment};
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::OnceCell;
use tokio::time::{Instant, sleep, sleep_until};

/// 90 Mbit/s.
const LINK_BYTES_PER_S: u32 = 11_250_000;
/// Transfers take turns in pieces, so that they share the link evenly.
const PIECE_BYTES: u32 = 256 << 10;
/// What Chromium downloads for the tested set with scipy: the module, and a job's snapshot.
const SCIPY_MODULE_BYTES: u32 = 59_000_000;
const SCIPY_FILES_BYTES: u32 = 12_000_000;
/// Chromium checks and compiles about 10 MiB of a module in a second.
const COMPILE_PYTHON: Duration = Duration::from_millis(1_400);
const COMPILE_SCIPY: Duration = Duration::from_secs(12);

pub(super) struct Downloads {
    http: reqwest::Client,
    link_free_at: Cell<Instant>,
    /// Bytes on the wire.
    sizes: Memo<u32>,
}

/// What one stand-in has fetched.
#[derive(Default)]
pub(super) struct Cache {
    pub(super) blob_token: RefCell<String>,
    held: Memo<()>,
}

/// Makes the value of each hash once, while further callers wait for it.
#[derive(Default)]
struct Memo<T>(RefCell<HashMap<Digest, Rc<OnceCell<T>>>>);

impl<T: Copy> Memo<T> {
    async fn get(&self, sha256: Digest, make: impl Future<Output = Result<T>>) -> Result<T> {
        let cell = Rc::clone(self.0.borrow_mut().entry(sha256).or_default());
        cell.get_or_try_init(|| make).await.copied()
    }
}

impl Downloads {
    pub(super) fn new() -> Result<Self> {
        Ok(Self {
            http: http_client()?,
            link_free_at: Cell::new(Instant::now()),
            sizes: Memo::default(),
        })
    }

    async fn fetch(&self, sha256: Digest, request: RequestBuilder) -> Result<()> {
        let request = request.header(ACCEPT_ENCODING, "gzip");
        let size = Box::pin(async { Ok(u32::try_from(body(request).await?.len())?) });
        self.carry(self.sizes.get(sha256, size).await?).await;
        Ok(())
    }

    async fn carry(&self, mut bytes: u32) {
        while bytes > 0 {
            let piece = bytes.min(PIECE_BYTES);
            bytes -= piece;
            let time = Duration::from_secs(piece.into()) / LINK_BYTES_PER_S;
            self.link_free_at.update(|at| at.max(Instant::now()) + time);
            sleep_until(self.link_free_at.get()).await;
        }
    }
}

impl Cache {
    pub(super) async fn preload(&self, room: &Room, speed: f64) -> Result<()> {
        if room.scenario.preload {
            let named: Preloads =
                serde_json::from_slice(&body(get(room, &routes::preloads())).await?)?;
            for program in named.programs {
                self.module(room, program.module_sha256, speed).await?;
            }
        }
        room.log.borrow_mut().preloaded += 1;
        Ok(())
    }

    /// Fetches all that a task needs, and returns its input.
    pub(super) async fn prepare(
        &self,
        room: &Room,
        seat: &Assignment,
        speed: f64,
    ) -> Result<Vec<u8>> {
        if room.scenario.program != Program::Warm {
            let files = self
                .held
                .get(seat.common_sha256, Box::pin(self.files(room, seat)));
            let (module, files) = tokio::join!(self.module(room, seat.module_sha256, speed), files);
            module.and(files)?;
        }
        let input = match &seat.input {
            AssignedInput::Inline(input) => return Ok(input.clone()),
            AssignedInput::Fetch { sha256, .. } => body(self.blob(room, *sha256)).await?,
        };
        room.downloads.carry(input.len().try_into()?).await;
        Ok(input)
    }

    async fn module(&self, room: &Room, sha256: Digest, speed: f64) -> Result<()> {
        let load = async {
            if room.scenario.program == Program::Scipy {
                room.downloads.carry(SCIPY_MODULE_BYTES).await;
                sleep(COMPILE_SCIPY.div_f64(speed)).await;
            } else {
                let request = get(room, &routes::module(sha256));
                room.downloads.fetch(sha256, request).await?;
                sleep(COMPILE_PYTHON.div_f64(speed)).await;
            }
            Ok(())
        };
        self.held.get(sha256, Box::pin(load)).await
    }

    async fn files(&self, room: &Room, seat: &Assignment) -> Result<()> {
        if room.scenario.program == Program::Scipy {
            room.downloads.carry(SCIPY_FILES_BYTES).await;
        } else if seat.files {
            let list = FileList::decode(&body(self.blob(room, seat.common_sha256)).await?)?;
            for sha256 in list.chunks().iter().map(|chunk| Digest(chunk.sha256)) {
                let fetch = room.downloads.fetch(sha256, self.blob(room, sha256));
                self.held.get(sha256, fetch).await?;
            }
        }
        Ok(())
    }

    fn blob(&self, room: &Room, sha256: Digest) -> RequestBuilder {
        get(room, &routes::blob(sha256)).bearer_auth(self.blob_token.borrow())
    }
}

fn get<A>(room: &Room, request: &Request<A>) -> RequestBuilder {
    room.downloads
        .http
        .get(format!("http://{}{}", room.server, request.target))
}

async fn body(request: RequestBuilder) -> Result<Vec<u8>> {
    let answer = request.send().await?.error_for_status()?;
    Ok(answer.bytes().await?.into())
}
