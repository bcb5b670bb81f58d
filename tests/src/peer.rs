//! Volunteer protocol over a real WebSocket, message by message, for simulated and hostile
//! volunteers.

use anyhow::{Context as _, Result, bail};
use futures_util::{SinkExt as _, StreamExt as _};
use platform::entropy::random_bytes;
use shared::crypto::SecretKey;
use shared::crypto::auth::{Auth, solve_work};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, ChallengeNonce};
use shared::volunteer::protocol::{
    Assignment, Capabilities, NODE_PATH, NodeLimits, SignedVote, ToCoordinator, ToNode, decode,
    encode,
};
use shared::vote::Vote;
use shared::vote::outcome::Outcome;
use std::net::{Ipv4Addr, SocketAddr};
use tokio::net::{TcpSocket, TcpStream};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::http::{HeaderMap, HeaderName, HeaderValue};
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;

/// Read buffer, so that thousands of connections fit in one process, bytes.
const BUFFER_BYTES: usize = 4096;
/// Hardest puzzle that is solved. On loopback none is asked.
const MAX_TRIES: u64 = 1 << 26;

/// Header in which a proxy names its client.
const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");

/// A connection after its Challenge.
#[derive(Debug)]
pub struct Peer {
    socket: WebSocketStream<TcpStream>,
    /// The node's key, created for this connection.
    pub key: SecretKey,
    /// The ledger that the coordinator named.
    pub chain: ChainId,
    /// The token with which it fetches inputs. Empty until it has joined.
    pub blob_token: String,
    nonce: ChallengeNonce,
    work_bits: u8,
}

impl Peer {
    /// Connects from `from` and waits for the Challenge.
    pub async fn connect(server: SocketAddr, from: Ipv4Addr) -> Result<Self> {
        Self::connect_with(server, from, HeaderMap::new()).await
    }

    /// Like [`connect`](Self::connect), with the header of a proxy that connects for `client`.
    pub async fn connect_for(server: SocketAddr, from: Ipv4Addr, client: &str) -> Result<Self> {
        let client = HeaderValue::from_str(client)?;
        let headers = HeaderMap::from_iter([(FORWARDED_FOR, client)]);
        Self::connect_with(server, from, headers).await
    }

    async fn connect_with(server: SocketAddr, from: Ipv4Addr, headers: HeaderMap) -> Result<Self> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(SocketAddr::from((from, 0)))?;
        let stream = socket.connect(server).await?;
        stream.set_nodelay(true)?;
        let config = WebSocketConfig::default()
            .read_buffer_size(BUFFER_BYTES)
            .write_buffer_size(0);
        let mut request = format!("ws://{server}{NODE_PATH}").into_client_request()?;
        request.headers_mut().extend(headers);
        let (socket, _) =
            tokio_tungstenite::client_async_with_config(request, stream, Some(config)).await?;
        let mut peer = Self {
            socket,
            key: SecretKey::from_seed(&random_bytes()),
            chain: ChainId([0; 32]),
            nonce: ChallengeNonce([0; ChallengeNonce::LEN]),
            blob_token: String::new(),
            work_bits: 0,
        };
        match peer.receive().await? {
            ToNode::Challenge {
                nonce,
                chain_id,
                work_bits,
                ..
            } => {
                peer.chain = chain_id;
                peer.nonce = nonce;
                peer.work_bits = work_bits;
                Ok(peer)
            }
            other => bail!("expected a challenge, found {other:?}"),
        }
    }

    /// The right answer to the Challenge, with this number of slots. Fails if the puzzle is too
    /// hard.
    pub fn answer(&self, slots: u16) -> Result<ToCoordinator> {
        let node_key = self.key.node_key();
        let auth = Auth {
            nonce: self.nonce,
            node_key,
        };
        let work = solve_work(self.chain, &auth, self.work_bits, 0, MAX_TRIES);
        Ok(ToCoordinator::Join {
            node_key,
            signature: self.key.sign(&auth.encode(self.chain)),
            work: work.context("the puzzle is too hard")?,
            owners: Vec::new(),
            capabilities: Capabilities {
                slots,
                engine: "none".into(),
                agent: "peer".into(),
                memory_pages: 16_384,
            },
        })
    }

    /// Joins. Fails if the coordinator refuses.
    pub async fn join(&mut self, slots: u16) -> Result<NodeLimits> {
        let join = self.answer(slots)?;
        self.send(&join).await?;
        match self.receive().await? {
            ToNode::Welcome { limits, blob_token } => {
                self.blob_token = blob_token;
                Ok(limits)
            }
            other => bail!("expected a welcome, found {other:?}"),
        }
    }

    /// Sends a message.
    pub async fn send(&mut self, message: &ToCoordinator) -> Result<()> {
        self.send_raw(Message::Binary(encode(message).into())).await
    }

    /// Signs and sends a vote. `output` is empty if it is too large to be sent with the vote.
    pub async fn vote(&mut self, task: &Assignment, outcome: Outcome, output: &[u8]) -> Result<()> {
        let vote = Vote {
            job_id: task.job_id,
            task: task.task,
            attempt: task.attempt,
            seat: task.seat,
            nonce: task.nonce,
            input_sha256: task.input.sha256(),
            module_sha256: task.module_sha256,
            outcome,
            node_key: self.key.node_key(),
        };
        let signed = SignedVote {
            assignment: task.nonce,
            outcome,
            signature: self.key.sign(&vote.encode(self.chain)),
            output: output.to_vec(),
            stderr_tail: Vec::new(),
        };
        self.send(&ToCoordinator::Vote(vec![signed])).await
    }

    /// Sends any WebSocket message.
    pub async fn send_raw(&mut self, message: Message) -> Result<()> {
        Ok(self.socket.send(message).await?)
    }

    /// Reads the next message.
    pub async fn receive(&mut self) -> Result<ToNode> {
        while let Some(message) = self.socket.next().await {
            if let Message::Binary(frame) = message? {
                return Ok(decode(&frame)?);
            }
        }
        bail!("the coordinator closed the connection")
    }

    /// Sends Goodbye and closes the connection.
    pub async fn leave(mut self) -> Result<()> {
        self.send(&ToCoordinator::Goodbye).await?;
        Ok(self.socket.close(None).await?)
    }
}
