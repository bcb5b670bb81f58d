//! The WebSocket to the coordinator.

use crate::supervisor::{Message, Supervisor};
use js_sys::{ArrayBuffer, Uint8Array};
use shared::volunteer::protocol::node_target;
use wasm_bindgen::prelude::*;
use web_sys::{BinaryType, CloseEvent, MessageEvent, WebSocket, WorkerGlobalScope};

/// Maximum number of unsent bytes. If a slow coordinator exceeds them, the node reconnects.
const MAX_WAITING_BYTES: u32 = 128 << 20;
/// Pieces of outputs are held back while more than this is unsent, bytes. Otherwise votes would
/// wait behind them.
const PIECES_WAIT_BYTES: u32 = 1 << 20;

/// Events of a socket.
#[derive(Debug)]
pub(super) enum SocketEvent {
    Opened,
    Frame(Vec<u8>),
    /// A text message, which the protocol does not have.
    Text,
    Closed(String),
}

/// A socket that is opening or open. Dropping it closes it.
#[derive(Debug)]
pub(super) struct Socket {
    number: u32,
    inner: WebSocket,
    _on_open: Closure<dyn FnMut()>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_close: Closure<dyn FnMut(CloseEvent)>,
}

impl Socket {
    /// Starts to connect. `number` goes with each event of this socket. Fails if the browser
    /// refuses at once.
    pub(super) fn open(
        scope: &WorkerGlobalScope,
        supervisor: &Supervisor,
        number: u32,
    ) -> Result<Self, JsValue> {
        let location = scope.location();
        let scheme = if location.protocol() == "https:" {
            "wss"
        } else {
            "ws"
        };
        let host = location.host();
        let socket = WebSocket::new(&format!("{scheme}://{host}{}", node_target()))?;
        socket.set_binary_type(BinaryType::Arraybuffer);
        let reporter = |supervisor: &Supervisor| {
            let supervisor = supervisor.clone();
            move |event| supervisor.send(Message::Socket(number, event))
        };
        let report = reporter(supervisor);
        let on_open = Closure::<dyn FnMut()>::new(move || report(SocketEvent::Opened));
        let report = reporter(supervisor);
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            report(match event.data().dyn_into::<ArrayBuffer>() {
                Ok(buffer) => SocketEvent::Frame(Uint8Array::new(&buffer).to_vec()),
                Err(_) => SocketEvent::Text,
            });
        });
        let report = reporter(supervisor);
        // A socket that fails is also closed, so errors need no handler.
        let on_close = Closure::<dyn FnMut(_)>::new(move |event: CloseEvent| {
            report(SocketEvent::Closed(format!("closed ({})", event.code())));
        });
        socket.set_onopen(Some(on_open.as_ref().unchecked_ref()));
        socket.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        socket.set_onclose(Some(on_close.as_ref().unchecked_ref()));
        Ok(Self {
            number,
            inner: socket,
            _on_open: on_open,
            _on_message: on_message,
            _on_close: on_close,
        })
    }

    pub(super) const fn number(&self) -> u32 {
        self.number
    }

    /// Sends a frame. Returns false if the socket is closed or has too much unsent data.
    pub(super) fn send(&self, frame: &[u8]) -> bool {
        self.inner.buffered_amount() <= MAX_WAITING_BYTES
            && self.inner.send_with_u8_array(frame).is_ok()
    }

    /// Whether a piece of an output may be sent now.
    pub(super) fn has_room(&self) -> bool {
        self.inner.buffered_amount() < PIECES_WAIT_BYTES
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        self.inner.set_onopen(None);
        self.inner.set_onmessage(None);
        self.inner.set_onclose(None);
        // Frames that were sent before still go out. Closing fails only with an invalid code, and
        // none is given.
        let _ = self.inner.close();
    }
}
