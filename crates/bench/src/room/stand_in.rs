//! A stand-in for a browser: the real volunteer's state machine, with timers in place of guests.

use super::Room;
use super::downloads::Cache;
use super::figures::{Load, Run, RunKind, SLOTS};
use super::scenarios::Program;
use super::task::Task;
use crate::node::until;
use anyhow::{Context as _, Result, bail};
use futures_util::future::LocalBoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt as _, SinkExt as _, StreamExt as _};
use platform::clock::Clock;
use shared::crypto::SecretKey;
use shared::crypto::auth::Auth;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, SeatNonce};
use shared::volunteer::protocol::{
    Assignment, Capabilities, Capacity, MAX_INLINE_BYTES, OUTPUT_PIECE_BYTES, SHORT_WALL_MS,
    Settlement, ToCoordinator, UnableReason, decode, encode, node_target,
};
use shared::volunteer::{Effect, Event, Proof, Report, RunEnd, Settings, Volunteer};
use shared::vote::outcome::Status;
use std::collections::HashMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::{Instant, sleep};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{WebSocketStream, client_async_with_config};

/// As in `browser-worker/src/supervisor/offer.rs`.
const PHONE: Capacity = Capacity {
    module_bytes: 16 << 20,
    files_bytes: 16 << 20,
    wall_ms: SHORT_WALL_MS,
    ..Capacity::UNLIMITED
};
/// Startup of a task, from `bench functions`.
const START_PYTHON: Duration = Duration::from_millis(60);
const START_SCIPY: Duration = Duration::from_millis(300);

pub(super) struct Visitor {
    pub(super) number: u16,
    pub(super) key: SecretKey,
    pub(super) address: Ipv4Addr,
    pub(super) is_phone: bool,
    /// 1 for an average laptop.
    pub(super) speed: f64,
    pub(super) arrives_s: f64,
    pub(super) stays_s: Option<f64>,
}

type Fetched = (Arc<Assignment>, Result<Vec<u8>>);

struct StandIn<'a> {
    room: &'a Room,
    visitor: &'a Visitor,
    cache: &'a Cache,
    volunteer: Volunteer,
    socket: WebSocketStream<TcpStream>,
    fetching: FuturesUnordered<LocalBoxFuture<'a, Fetched>>,
    ready: HashMap<SeatNonce, (Arc<Assignment>, Task)>,
    /// Tasks, and when they end.
    running: HashMap<SeatNonce, (Instant, Task)>,
    outputs: HashMap<Digest, Vec<u8>>,
    file_lists: Vec<Digest>,
}

/// Fails if the connection is lost or a vote is rejected, which would distort the figures.
pub(super) async fn visit(room: &Room, visitor: &Visitor) -> Result<()> {
    sleep(Duration::from_secs_f64(visitor.arrives_s)).await;
    let socket = TcpSocket::new_v4()?;
    socket.bind((visitor.address, 0).into())?;
    let stream = socket.connect(room.server).await?;
    stream.set_nodelay(true)?;
    let url = format!("ws://{}{}", room.server, node_target());
    let config = WebSocketConfig::default().read_buffer_size(1024);
    let cache = Cache::default();
    let stand_in = StandIn {
        room,
        visitor,
        cache: &cache,
        volunteer: Volunteer::new(Settings {
            node_key: visitor.key.node_key(),
            capabilities: Capabilities {
                slots: SLOTS,
                engine: "V8".into(),
                agent: "stand-in".into(),
                memory_pages: 8192,
            },
            capacity: if visitor.is_phone {
                PHONE
            } else {
                Capacity::UNLIMITED
            },
            least_wall_factor: 2,
            known_origin: None,
        }),
        socket: client_async_with_config(url, stream, Some(config)).await?.0,
        fetching: FuturesUnordered::new(),
        ready: HashMap::new(),
        running: HashMap::new(),
        outputs: HashMap::new(),
        file_lists: Vec::new(),
    };
    tokio::try_join!(
        Box::pin(stand_in.work()),
        cache.preload(room, visitor.speed)
    )?;
    Ok(())
}

impl StandIn<'_> {
    async fn work(mut self) -> Result<()> {
        let Visitor {
            number,
            speed,
            stays_s,
            ..
        } = *self.visitor;
        let leaves = stays_s.map(|stay| Instant::now() + Duration::from_secs_f64(stay));
        self.tell(Event::Start);
        loop {
            while let effects = self.volunteer.take_effects()
                && !effects.is_empty()
            {
                for effect in effects {
                    self.carry_out(effect).await?;
                }
            }
            let load = Load {
                speed,
                running: self.running.len().try_into()?,
                fetching: self.fetching.len().try_into()?,
                queued: self.ready.len().try_into()?,
            };
            self.room.log.borrow_mut().loads.insert(number, load);
            let wake_ms = self
                .volunteer
                .next_wake()
                .map(|at| at.0.saturating_sub(Clock::System.now().0));
            let wake = wake_ms.map(|ms| Instant::now() + Duration::from_millis(ms));
            let next = self
                .running
                .values()
                .map(|(ends, _)| *ends)
                .chain(wake)
                .min();
            tokio::select! {
                message = self.socket.next() => match message.context("a socket was closed")?? {
                    Message::Binary(frame) => self.tell(Event::Received(decode(&frame)?)),
                    _ => self.tell(Event::Pinged),
                },
                Some(fetched) = self.fetching.next() => self.fetched(fetched)?,
                () = until(next) => self.tick(),
                () = until(leaves) => break,
            }
        }
        self.send(&ToCoordinator::Goodbye).await?;
        let mut log = self.room.log.borrow_mut();
        log.loads.remove(&number);
        for nonce in self.running.keys() {
            log.end_run(*nonce, RunKind::Left);
        }
        Ok(())
    }

    fn fetched(&mut self, (seat, input): Fetched) -> Result<()> {
        let Ok(input) = input else {
            // The server refuses the files of a cancelled seat.
            self.tell(Event::Unprepared(seat.nonce, UnableReason::Fetch));
            return Ok(());
        };
        if seat.files && !self.file_lists.contains(&seat.common_sha256) {
            self.file_lists.insert(0, seat.common_sha256);
            self.tell(Event::FileLists(self.file_lists.clone()));
        }
        let has_scipy = self.room.scenario.program == Program::Scipy;
        let startup = if has_scipy { START_SCIPY } else { START_PYTHON };
        let task = Task::answer(&input, startup, seat.limits.fuel)?;
        self.tell(Event::Prepared(seat.nonce));
        self.ready.insert(seat.nonce, (seat, task));
        Ok(())
    }

    fn tick(&mut self) {
        let now = Instant::now();
        let ended: Vec<_> = self
            .running
            .extract_if(|_, (ends, _)| *ends <= now)
            .collect();
        for (nonce, (_, task)) in ended {
            let (outcome, stderr_tail) = (task.outcome, Vec::new());
            let kind = match outcome.status {
                Status::Ok => RunKind::Voted(task.calls),
                _ => RunKind::OverLimit,
            };
            self.room.log.borrow_mut().end_run(nonce, kind);
            self.outputs.insert(outcome.output_sha256, task.output);
            self.tell(Event::Ran(
                nonce,
                RunEnd::Done {
                    outcome,
                    stderr_tail,
                },
            ));
        }
        self.tell(Event::Tick);
    }

    async fn carry_out(&mut self, effect: Effect) -> Result<()> {
        let (room, cache, key, speed) =
            (self.room, self.cache, &self.visitor.key, self.visitor.speed);
        match effect {
            Effect::Open => self.tell(Event::Opened),
            Effect::Close => bail!("a stand-in has lost its connection"),
            Effect::Prove {
                nonce, chain_id, ..
            } => {
                let node_key = key.node_key();
                self.tell(Event::Proved(Proof {
                    nonce,
                    signature: key.sign(&Auth { nonce, node_key }.encode(chain_id)),
                    // A server on loopback sets no puzzle.
                    work: 0,
                    owners: Vec::new(),
                }));
            }
            Effect::Admit { blob_token, .. } => *cache.blob_token.borrow_mut() = blob_token,
            Effect::Send(message) => self.send(&message).await?,
            Effect::SendVotes(mut votes) => {
                for vote in &mut votes {
                    let output = self.outputs.get(&vote.outcome.output_sha256);
                    let small = output.filter(|output| output.len() <= MAX_INLINE_BYTES);
                    vote.output = small.cloned().unwrap_or_default();
                }
                self.send(&ToCoordinator::Vote(votes)).await?;
            }
            Effect::SendOutput(sha256) => {
                let output = self.outputs.get(&sha256).context("no output")?.clone();
                let mut offset = 0;
                for piece in output.chunks(OUTPUT_PIECE_BYTES).chain([&[][..]]) {
                    let bytes = piece.to_vec();
                    self.send(&ToCoordinator::Output {
                        sha256,
                        offset,
                        bytes,
                    })
                    .await?;
                    offset += piece.len() as u64;
                }
            }
            Effect::Prepare(seat) => {
                room.log
                    .borrow_mut()
                    .first_seats
                    .entry(seat.job_id)
                    .or_insert_with(Instant::now);
                let fetch = async move {
                    let input = cache.prepare(room, &seat, speed).await;
                    (seat, input)
                };
                self.fetching.push(fetch.boxed_local());
            }
            Effect::Discard(nonce) => drop(self.ready.remove(&nonce)),
            Effect::Run(nonce) => {
                let (seat, task) = self.ready.remove(&nonce).context("a task is not ready")?;
                let run = Run {
                    task: (seat.job_id, seat.task),
                    speed,
                    began: Instant::now(),
                    ended: None,
                };
                self.running
                    .insert(nonce, (run.began + task.run.div_f64(speed), task));
                room.log.borrow_mut().runs.insert(nonce, run);
            }
            Effect::Halt(nonce) if self.running.contains_key(&nonce) => {
                self.running.remove(&nonce);
                room.log.borrow_mut().end_run(nonce, RunKind::Cancelled);
                self.tell(Event::Ran(nonce, RunEnd::Halted));
            }
            Effect::Sign { chain_id, vote } => {
                self.tell(Event::Signed(vote.nonce, key.sign(&vote.encode(chain_id))));
            }
            Effect::Report(Report::Unable { assignment, .. }) => {
                room.log
                    .borrow_mut()
                    .end_run(assignment.nonce, RunKind::OverLimit);
            }
            Effect::Report(Report::Settled {
                verdict: Settlement::Rejected(reason),
                ..
            }) => {
                bail!("a vote was rejected: {reason:?}");
            }
            _ => {}
        }
        Ok(())
    }

    fn tell(&mut self, event: Event) {
        self.volunteer.on_event(Clock::System.now(), event);
    }

    async fn send(&mut self, message: &ToCoordinator) -> Result<()> {
        Ok(self.socket.send(Message::binary(encode(message))).await?)
    }
}
