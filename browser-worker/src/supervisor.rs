//! Supervisor worker: the volunteer node of a browser profile, around the state machine
//! `shared::volunteer`.
//!
//! Everything that happens is queued as a [`Message`]. `shell` handles the queue in order, and
//! carries out the effects of the state machine.

mod browser_name;
mod display;
mod file_cache;
mod file_index;
mod identity;
mod input_cache;
mod key;
mod link;
mod lock;
mod offer;
mod outputs;
mod pieces;
mod pool;
mod port;
mod profile;
mod requests;
mod shell;
mod socket;
mod status;
mod timers;
mod work;

use crate::keys::{KeyError, ProfileKey};
use crate::sandbox_worker::{FromSandbox, SandboxCode, SandboxCodeError};
use input_cache::Prepared;
use lock::LockEvent;
use page_protocol::volunteer::{FromSupervisor, TabCommand, ToSupervisor};
use port::Port;
use shared::ids::{Digest, SeatNonce};
use shared::volunteer::Event;
use shared::volunteer::preload::PreloadEnd;
use shared::volunteer::protocol::UnableReason;
use shell::Shell;
use socket::SocketEvent;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

/// A message for the main loop in `shell`.
#[derive(Debug)]
enum Message {
    /// A message from the page.
    Page(ToSupervisor),
    /// A command from another tab.
    TabCommand(TabCommand),
    /// A newly opened page asks for the current status.
    StatusRequested,
    /// A page of this profile may have opened or closed an unfinished job.
    JobsChanged,
    /// Whether an unfinished job of this profile is open.
    HasOpenJob(bool),
    /// The submitter's key of this profile has changed.
    OwnerChanged,
    Lock(LockEvent),
    /// The key was loaded, with the origin of the ledger that was joined last.
    KeyLoaded(Result<(ProfileKey, Option<String>), KeyError>),
    /// The files of the sandbox were loaded.
    SandboxLoaded(Result<SandboxCode, SandboxCodeError>),
    /// An event of the socket with this number.
    Socket(u32, SocketEvent),
    /// An event for the state machine.
    Volunteer(Event),
    /// An assignment is ready to run, or could not be prepared.
    Prepared(SeatNonce, Result<Box<Prepared>, UnableReason>),
    /// A step of preloading has ended.
    Preloaded(PreloadEnd),
    /// This many bytes were downloaded.
    Fetched(u64),
    /// A message from the sandbox with this number.
    Sandbox(u32, FromSandbox),
    /// The next piece of an output may be sent.
    SendPieces,
    /// A piece of an output for the socket with this number. `None` if the browser has lost the
    /// output.
    Piece(u32, Digest, Option<Vec<u8>>),
    /// A vote could not be signed.
    CannotSign(KeyError),
    /// A timer has fired.
    Tick,
    /// Every second, unless the browser freezes this worker.
    Heartbeat,
}

/// Shared handle, which callbacks use to queue messages.
#[derive(Debug, Clone)]
struct Supervisor(Rc<Inner>);

#[derive(Debug)]
struct Inner {
    inbox: RefCell<VecDeque<Message>>,
    shell: RefCell<Shell>,
}

/// Handles messages from the page. Nothing computes until the user presses Start.
pub fn start() {
    let Some(port) = Port::open() else {
        return; // only a worker can be a supervisor
    };
    let supervisor = Supervisor(Rc::new(Inner {
        inbox: RefCell::default(),
        shell: RefCell::new(Shell::new(port.clone())),
    }));
    let handle = supervisor.clone();
    port.listen(move |message| handle.send(Message::Page(message)));
    port.post(&FromSupervisor::Ready);
}

impl Supervisor {
    /// Queues a message, then handles the queue. If a caller further up the stack is already handling
    /// it, that one continues with this message.
    fn send(&self, message: Message) {
        self.0.inbox.borrow_mut().push_back(message);
        let Ok(mut shell) = self.0.shell.try_borrow_mut() else {
            return;
        };
        loop {
            let Some(message) = self.0.inbox.borrow_mut().pop_front() else {
                break;
            };
            shell.handle(self, message);
        }
        shell.finish_batch(self);
    }
}
