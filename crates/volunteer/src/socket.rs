//! WebSocket connection to the coordinator. One background task opens it, reads and writes its
//! frames, and closes it.
//!
//! A connection is opening, open or closing, and is never reopened. Every failure ends it with
//! [`SocketEvent::Closed`] and a reason. Frames that were still queued may then be lost.

use super::dial::{Line, Route};
use anyhow::{Context as _, Result};
use futures_util::{SinkExt as _, StreamExt as _};
use shared::volunteer::protocol::{FrameError, MAX_FRAME_BYTES, ToNode, decode};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{Error as WsError, Message};
use tokio_tungstenite::{Connector, MaybeTlsStream, WebSocketStream};
use tokio_util::sync::CancellationToken;

type Stream = WebSocketStream<MaybeTlsStream<Line>>;

/// Size of the queue of frames to write. If it is full, the coordinator reads too slowly, and the
/// node reconnects.
const OUTGOING_FRAMES: usize = 256;
/// Size of the queue of output pieces. They are written after all other frames.
const OUTGOING_PIECES: usize = 2;
/// Size of the queue of received messages.
const INCOMING_FRAMES: usize = 64;
/// Timeout for one write.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for writing the last frames before closing.
const LAST_WORDS_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for the coordinator's answer to the closing frame.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

/// Events of a connection. `Closed` is the last.
#[derive(Debug)]
pub(super) enum SocketEvent {
    Opened,
    Message(ToNode),
    Garbled(FrameError),
    Pinged,
    Closed(String),
}

/// A connection that is opening, open, or closing. Dropping it closes it.
#[derive(Debug)]
pub(super) struct Connection {
    pub(super) heard: mpsc::Receiver<SocketEvent>,
    frames: mpsc::Sender<Vec<u8>>,
    pieces: mpsc::Sender<Vec<u8>>,
    close: CancellationToken,
}

impl Connection {
    /// Starts to connect.
    pub(super) fn open(route: Route) -> Self {
        let (heard_sender, heard) = mpsc::channel(INCOMING_FRAMES);
        let (frames, outgoing_frames) = mpsc::channel(OUTGOING_FRAMES);
        let (pieces, outgoing_pieces) = mpsc::channel(OUTGOING_PIECES);
        let close = CancellationToken::new();
        let outgoing = Outgoing {
            frames: outgoing_frames,
            pieces: outgoing_pieces,
            close: close.clone(),
        };
        tokio::spawn(run_connection(route, heard_sender, outgoing));
        Self {
            heard,
            frames,
            pieces,
            close,
        }
    }

    /// Queues a frame. Returns false if the coordinator reads too slowly or is gone.
    pub(super) fn send(&self, frame: Vec<u8>) -> bool {
        self.frames.try_send(frame).is_ok()
    }

    /// Queue for pieces of outputs. They are written when no other frame waits.
    pub(super) fn pieces(&self) -> mpsc::Sender<Vec<u8>> {
        self.pieces.clone()
    }

    /// Writes the queued frames and closes. `Closed` follows.
    pub(super) fn close(&self) {
        self.close.cancel();
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.close.cancel();
    }
}

struct Outgoing {
    frames: mpsc::Receiver<Vec<u8>>,
    pieces: mpsc::Receiver<Vec<u8>>,
    close: CancellationToken,
}

/// Runs a connection from its opening to its end.
async fn run_connection(route: Route, heard: mpsc::Sender<SocketEvent>, mut outgoing: Outgoing) {
    let opened = tokio::select! {
        opened = connect(&route) => opened,
        () = outgoing.close.cancelled() => Err(anyhow::anyhow!("closed while connecting")),
    };
    let why = match opened {
        Err(error) => format!("{error:#}"),
        Ok(stream) => {
            let _ = heard.send(SocketEvent::Opened).await;
            let (mut sink, mut source) = stream.split();
            let closing = outgoing.close.clone();
            let mut reading = pin!(read(&mut source, &heard));
            let mut writing = pin!(write(&mut sink, &mut outgoing));
            tokio::select! {
                why = &mut reading => {
                    closing.cancel();
                    writing.await.unwrap_or(why)
                }
                why = &mut writing => {
                    let read = timeout(CLOSE_TIMEOUT, reading).await;
                    why.or(read.ok()).unwrap_or_else(|| "closed".into())
                }
            }
        }
    };
    let _ = heard.send(SocketEvent::Closed(why)).await;
}

async fn connect(route: &Route) -> Result<Stream> {
    let line = route.dial().await?;
    let stream = upgrade(route, line).await;
    stream.with_context(|| format!("cannot reach {}{}", route.address, route.proxy.note()))
}

async fn upgrade(route: &Route, line: Line) -> Result<Stream> {
    let request = route.address.socket().into_client_request()?;
    let config = WebSocketConfig::default()
        .max_message_size(Some(MAX_FRAME_BYTES))
        .max_frame_size(Some(MAX_FRAME_BYTES));
    let connector = if route.address.is_tls() {
        Connector::Rustls(Arc::clone(&route.tls))
    } else {
        Connector::Plain
    };
    let opening = tokio_tungstenite::client_async_tls_with_config(
        request,
        line,
        Some(config),
        Some(connector),
    );
    let (stream, _) = Box::pin(opening).await.map_err(|error| match error {
        WsError::Http(response) => {
            anyhow::anyhow!(
                "it answers {} instead of opening a socket",
                response.status().as_u16()
            )
        }
        other => anyhow::Error::new(other),
    })?;
    Ok(stream)
}

/// Reads until the socket ends. Returns why it ended.
async fn read(
    source: &mut futures_util::stream::SplitStream<Stream>,
    heard: &mpsc::Sender<SocketEvent>,
) -> String {
    while let Some(message) = source.next().await {
        let event = match message {
            Ok(Message::Binary(frame)) => match decode(&frame) {
                Ok(message) => SocketEvent::Message(message),
                Err(error) => SocketEvent::Garbled(error),
            },
            Ok(Message::Close(frame)) => {
                let reason = frame.map_or_default(|frame| frame.reason.to_string());
                return if reason.is_empty() {
                    "the coordinator closed the connection".into()
                } else {
                    format!("the coordinator closed the connection: {reason}")
                };
            }
            Ok(_) => SocketEvent::Pinged,
            Err(error) => return format!("the connection broke: {error}"),
        };
        if heard.send(event).await.is_err() {
            return "closed".into();
        }
    }
    "the connection ended".into()
}

/// Writes frames until it is asked to close, then the rest of the queue and the closing frame.
/// Returns why the connection broke, if it did.
async fn write(
    sink: &mut futures_util::stream::SplitSink<Stream, Message>,
    outgoing: &mut Outgoing,
) -> Option<String> {
    loop {
        let frame = tokio::select! {
            biased;
            Some(frame) = outgoing.frames.recv() => frame,
            () = outgoing.close.cancelled() => break,
            Some(piece) = outgoing.pieces.recv() => piece,
        };
        match timeout(WRITE_TIMEOUT, sink.send(Message::Binary(frame.into()))).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => return Some(format!("the connection broke: {error}")),
            Err(_) => return Some("the coordinator does not read".into()),
        }
    }
    let last_words = async {
        while let Ok(frame) = outgoing.frames.try_recv() {
            sink.send(Message::Binary(frame.into())).await?;
        }
        sink.close().await
    };
    // This fails only if the coordinator is gone.
    let _ = timeout(LAST_WORDS_TIMEOUT, last_words).await;
    None
}
