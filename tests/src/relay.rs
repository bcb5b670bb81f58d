//! Relay between volunteers and the coordinator. A test can restart it like a router.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

/// Both ends of all connections; `None` while the router is off.
type Open = Arc<Mutex<Option<Vec<TcpStream>>>>;

/// Forwards every connection. The coordinator sees all of them from one network. It runs until the
/// test's process ends.
#[derive(Debug)]
pub struct Relay {
    address: SocketAddr,
    server: Arc<Mutex<SocketAddr>>,
    open: Open,
    bytes: Arc<AtomicUsize>,
}

impl Relay {
    /// Starts a relay in front of a server.
    pub fn before(server: SocketAddr) -> Self {
        Self::from_address(Ipv4Addr::LOCALHOST, server)
    }

    /// Does the same with a relay that connects from this loopback address.
    pub fn from_address(from: Ipv4Addr, server: SocketAddr) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let address = listener.local_addr();
        let address = address.expect("a bound socket has an address");
        let open = Open::new(Mutex::new(Some(Vec::new())));
        let server = Arc::new(Mutex::new(server));
        let bytes = Arc::default();
        let relay = Self {
            address,
            server: Arc::clone(&server),
            open: Arc::clone(&open),
            bytes: Arc::clone(&bytes),
        };
        std::thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let server = *server.lock().expect("no thread panics");
                // A client without a server finds its connection closed.
                let _ = pass_on(&client, from, server, &open, &bytes);
            }
        });
        relay
    }

    /// Address for volunteers, instead of the coordinator's.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Bytes that it has forwarded so far, in both directions.
    pub fn bytes(&self) -> usize {
        self.bytes.load(Ordering::SeqCst)
    }

    /// Forwards new connections to another server.
    pub fn redirect(&self, server: SocketAddr) {
        *self.server.lock().expect("no thread panics") = server;
    }

    /// Breaks every connection, and each new one until [`Relay::turn_on`].
    pub fn turn_off(&self) {
        let open = self.open.lock().expect("no thread panics").take();
        for end in open.into_iter().flatten() {
            // It may be closed already.
            let _ = end.shutdown(Shutdown::Both);
        }
    }

    /// Forwards connections again.
    pub fn turn_on(&self) {
        let mut open = self.open.lock().expect("no thread panics");
        open.get_or_insert_default();
    }
}

/// The standard library cannot choose the local address.
fn connect(from: Ipv4Addr, server: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = tokio::net::TcpSocket::new_v4()?;
    socket.bind((from, 0).into())?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()?;
    let stream = runtime.block_on(socket.connect(server))?.into_std()?;
    stream.set_nonblocking(false)?;
    Ok(stream)
}

fn pass_on(
    client: &TcpStream,
    from: Ipv4Addr,
    server: SocketAddr,
    open: &Open,
    bytes: &Arc<AtomicUsize>,
) -> std::io::Result<()> {
    let mut open = open.lock().expect("no thread panics");
    let Some(open) = &mut *open else {
        return client.shutdown(Shutdown::Both);
    };
    let server = connect(from, server)?;
    open.extend([client.try_clone()?, server.try_clone()?]);
    for (from, to) in [(client, &server), (&server, client)] {
        let (from, to) = (from.try_clone()?, to.try_clone()?);
        let bytes = Arc::clone(bytes);
        std::thread::spawn(move || {
            let copied = copy(&from, &to, &bytes);
            let _ = to.shutdown(Shutdown::Both);
            copied
        });
    }
    Ok(())
}

fn copy(mut from: &TcpStream, mut to: &TcpStream, bytes: &AtomicUsize) -> std::io::Result<()> {
    let mut buffer = [0; 8 << 10];
    loop {
        let len = from.read(&mut buffer)?;
        if len == 0 {
            return Ok(());
        }
        bytes.fetch_add(len, Ordering::SeqCst);
        to.write_all(buffer.split_at(len).0)?;
    }
}
