//! Proxy between a browser and the coordinator. A test decides which answers it passes on, changes
//! or withholds.

use crate::cluster::Cluster;
use std::io::{BufRead as _, BufReader, ErrorKind, Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex};

/// A coordinator's answer to a request for something that it does not have.
const NOT_FOUND: &[u8] =
    br#"{"type":"","title":"Not found","status":404,"detail":"","instance":"","code":"not_found"}"#;

/// What the proxy does with a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Deed {
    /// Passes on the request and the answer.
    Honest,
    /// Changes one character in every JSON string of this name in the answer.
    Changed(&'static str),
    /// Changes one character of the line after the first one that begins with this text.
    Flipped(&'static str),
    /// Changes the last byte of an answer that has a body.
    Damaged,
    /// Puts this text before the body of the answer.
    Preceded(&'static str),
    /// Closes the connection without an answer.
    Withheld,
    /// Keeps the connection open, and never answers.
    Stalled,
    /// Passes on half of the answer, and keeps the connection open.
    Halved,
    /// Answers with this body, without asking the coordinator.
    Instead(&'static [u8]),
    /// Answers with 404, without asking the coordinator.
    Missing,
}

/// Starts a proxy and returns its address. It runs until the test's process ends. `deed` gets the
/// method and path of each request, such as `GET /jobs`.
pub fn between(cluster: &Cluster, deed: impl Fn(&str) -> Deed + Send + Sync + 'static) -> String {
    before(cluster.address(), deed)
}

/// Like [`between`], for any server.
pub fn before(server: SocketAddr, deed: impl Fn(&str) -> Deed + Send + Sync + 'static) -> String {
    proxy(server, move |asked| deed(&asked.what()))
}

/// Starts an honest proxy. Returns its address, and all requests that it gets.
pub fn recording(cluster: &Cluster) -> (String, Receiver<Asked>) {
    let (record, recorded) = channel();
    let url = proxy(cluster.address(), move |asked| {
        // The test may have ended.
        let _ = record.send(asked.clone());
        Deed::Honest
    });
    (url, recorded)
}

fn proxy(server: SocketAddr, deed: impl Fn(&Asked) -> Deed + Send + Sync + 'static) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let address = listener
        .local_addr()
        .expect("a bound socket has an address");
    let deed = Arc::new(deed);
    std::thread::spawn(move || {
        for browser in listener.incoming().flatten() {
            let deed = Arc::clone(&deed);
            // A browser that closes its connection wants no answer.
            std::thread::spawn(move || serve(browser, server, &*deed));
        }
    });
    format!("http://{address}")
}

/// Starts a proxy that applies one deed to all requests whose path contains `part`. Returns the
/// deed, which is [`Deed::Honest`] at first, and the proxy's address.
pub fn tamper_with(cluster: &Cluster, part: &'static str) -> (Arc<Mutex<Deed>>, String) {
    let deed = Arc::new(Mutex::new(Deed::Honest));
    let now = Arc::clone(&deed);
    let url = between(cluster, move |asked| {
        if asked.contains(part) {
            *now.lock().expect("nobody panics with it")
        } else {
            Deed::Honest
        }
    });
    (deed, url)
}

/// A request as it came, except that its connection is closed afterwards.
#[derive(Debug, Clone)]
pub struct Asked {
    /// Request line and header.
    pub head: Vec<u8>,
    /// Its body.
    pub body: Vec<u8>,
    /// Whether it opens a WebSocket.
    pub is_socket: bool,
}

impl Asked {
    /// Method and path.
    pub fn what(&self) -> String {
        let text = String::from_utf8_lossy(&self.head);
        text.split(" HTTP/").next().unwrap_or_default().to_owned()
    }
}

/// Reads one request.
pub(crate) fn read_request(from: &TcpStream) -> std::io::Result<Asked> {
    let mut reader = BufReader::new(from.try_clone()?);
    let (mut head, mut length, mut is_socket) = (Vec::new(), 0, false);
    loop {
        let mut line = Vec::new();
        if reader.read_until(b'\n', &mut line)? <= 2 {
            break;
        }
        let text = String::from_utf8_lossy(&line).to_ascii_lowercase();
        if let Some(value) = text.strip_prefix("content-length:") {
            length = value.trim().parse().unwrap_or_default();
        }
        is_socket |= text.starts_with("upgrade: websocket");
        if !text.starts_with("connection:") {
            head.extend(line);
        }
    }
    if head.is_empty() {
        // A browser also opens connections that it does not use.
        return Err(ErrorKind::UnexpectedEof.into());
    }
    let connection = if is_socket { "Upgrade" } else { "close" };
    head.extend(format!("Connection: {connection}\r\n\r\n").into_bytes());
    let mut body = vec![0; length];
    reader.read_exact(&mut body)?;
    Ok(Asked {
        head,
        body,
        is_socket,
    })
}

fn serve(
    mut browser: TcpStream,
    server: SocketAddr,
    deed: &dyn Fn(&Asked) -> Deed,
) -> std::io::Result<()> {
    let asked = read_request(&browser)?;
    let deed = deed(&asked);
    let Asked {
        head,
        body,
        is_socket,
    } = asked;
    let own = match deed {
        Deed::Withheld => return Ok(()),
        Deed::Stalled => return browser.read_to_end(&mut Vec::new()).map(drop),
        Deed::Instead(body) => Some(("200 OK", body)),
        Deed::Missing => Some(("404 Not Found", NOT_FOUND)),
        _ => None,
    };
    if let Some((status, body)) = own {
        let length = body.len();
        write!(
            browser,
            "HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n"
        )?;
        return browser.write_all(body);
    }
    let mut upstream = TcpStream::connect(server)?;
    upstream.write_all(&head)?;
    upstream.write_all(&body)?;
    if is_socket {
        let (mut from, mut to) = (browser.try_clone()?, upstream.try_clone()?);
        std::thread::spawn(move || {
            let copied = std::io::copy(&mut from, &mut to);
            let _ = to.shutdown(Shutdown::Both);
            copied
        });
    }
    let mut answer = Vec::new();
    let changed = match deed {
        Deed::Changed(field) => {
            upstream.read_to_end(&mut answer)?;
            changed(answer, field)
        }
        Deed::Flipped(begin) => {
            upstream.read_to_end(&mut answer)?;
            flipped(answer, begin)
        }
        Deed::Damaged => {
            upstream.read_to_end(&mut answer)?;
            if let Some(last) = answer.pop() {
                answer.push(last ^ u8::from(!answer.ends_with(b"\r\n\r")));
            }
            answer
        }
        Deed::Halved => {
            upstream.read_to_end(&mut answer)?;
            answer.truncate(answer.len() / 2);
            browser.write_all(&answer)?;
            return browser.read_to_end(&mut Vec::new()).map(drop);
        }
        Deed::Preceded(text) => {
            upstream.read_to_end(&mut answer)?;
            preceded(&answer, text)
        }
        _ => {
            std::io::copy(&mut upstream, &mut browser)?;
            return browser.shutdown(Shutdown::Both);
        }
    };
    browser.write_all(&changed)
}

/// The answer with this text before its body. It has no length, and ends with the connection.
fn preceded(answer: &[u8], text: &str) -> Vec<u8> {
    let end = answer.windows(4).position(|four| four == b"\r\n\r\n");
    let (head, body) = answer.split_at(end.expect("an answer has a head") + 4);
    let head = String::from_utf8_lossy(head);
    let kept = head.split_inclusive("\r\n").filter(|line| {
        let line = line.to_ascii_lowercase();
        !line.starts_with("content-length:") && !line.starts_with("etag:")
    });
    let mut changed = kept.collect::<String>().into_bytes();
    changed.extend(text.as_bytes());
    changed.extend(body);
    changed
}

/// The answer with another 20th character in the line after the first one that begins with this
/// text, if there is one.
fn flipped(mut answer: Vec<u8>, begin: &str) -> Vec<u8> {
    let line = format!("\n{begin}");
    let found = answer
        .windows(line.len())
        .position(|text| text == line.as_bytes());
    let behind = found.and_then(|found| {
        let rest = answer.get(found + line.len()..)?;
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        Some(found + line.len() + end + 20)
    });
    if let Some(char) = behind.and_then(|behind| answer.get_mut(behind)) {
        *char = if *char == b'A' { b'B' } else { b'A' };
    }
    answer
}

/// The answer with another tenth character in every string of this name: base64 for as many bytes,
/// of which one differs.
fn changed(mut answer: Vec<u8>, field: &str) -> Vec<u8> {
    let begin = format!("\"{field}\":\"");
    let places: Vec<usize> = answer
        .windows(begin.len())
        .enumerate()
        .filter(|(_, text)| *text == begin.as_bytes())
        .map(|(at, _)| at + begin.len() + 10)
        .collect();
    for place in places {
        if let Some(char) = answer.get_mut(place) {
            *char = if *char == b'A' { b'B' } else { b'A' };
        }
    }
    answer
}

/// The text with another letter at this position.
pub fn with_another_letter(text: &str, at: usize) -> String {
    let (before, rest) = text.split_at(at);
    let letter = if rest.starts_with('A') { 'B' } else { 'A' };
    let after = rest.get(1..).expect("the letter is ASCII");
    format!("{before}{letter}{after}")
}
