//! WebDriver process: starts it and sends it commands.

use super::engine::Engine;
use crate::ports::free_address;
use serde_json::Value;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// Attempts to find a port that no other process takes meanwhile.
const TRIES: usize = 5;

/// Timeout for one command. On a busy machine a page may take long to load.
const TIMEOUT: Duration = Duration::from_mins(2);

/// A command that WebDriver refused.
#[derive(Debug)]
pub(super) struct Refused {
    /// Its machine-readable name.
    pub(super) code: String,
    message: String,
}

impl Refused {
    /// A click that another element got, which WebDriver has not noticed.
    pub(super) fn missed_click() -> Self {
        Self {
            code: "element click intercepted".to_owned(),
            message: "the page moved during the click".to_owned(),
        }
    }
}

impl std::fmt::Display for Refused {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.code, self.message)
    }
}

/// How long a driver may take until it listens.
const START: Duration = Duration::from_mins(1);
/// Pause between two checks.
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// A WebDriver process. Dropping it kills all its processes.
#[derive(Debug)]
pub(super) struct Driver {
    shell: Child,
    address: SocketAddr,
}

impl Driver {
    pub(super) fn start(engine: Engine) -> Self {
        for _ in 0..TRIES {
            if let Some(driver) = Self::try_start(engine, free_address()) {
                return driver;
            }
        }
        panic!("{}", engine.missing());
    }

    fn try_start(engine: Engine, address: SocketAddr) -> Option<Self> {
        // The driver and every process of its browser are one group. It ends when standard input
        // does, so also when the test is killed; and with the driver.
        let script = format!(
            "{{ {}; kill -9 0; }} </dev/null >/dev/null 2>&1 & cat >/dev/null; kill -9 0",
            engine.driver(address.port())
        );
        let shell = Command::new("sh")
            .args(["-c", &script])
            .process_group(0)
            .stdin(Stdio::piped())
            .spawn()
            .expect("there is a shell");
        let mut driver = Self { shell, address };
        let began = Instant::now();
        while began.elapsed() < START {
            let is_ready = driver.ask("GET", "/status", None).is_ok();
            let has_ended = driver
                .shell
                .try_wait()
                .expect("our own process can be asked");
            match (has_ended, is_ready) {
                // Another process has taken the port.
                (Some(_), _) => return None,
                (None, true) => return Some(driver),
                (None, false) => {}
            }
            std::thread::park_timeout(LOOK_EVERY);
        }
        None
    }

    pub(super) fn port(&self) -> u16 {
        self.address.port()
    }

    /// Sends a command and returns its value.
    pub(super) fn ask(
        &self,
        method: &str,
        path: &str,
        body: Option<&Value>,
    ) -> Result<Value, Refused> {
        let body = body.map_or_default(Value::to_string);
        let answer = self.exchange(method, path, &body);
        let answer = answer.map_err(|error| Refused {
            code: "no answer".to_owned(),
            message: error.to_string(),
        })?;
        let value = answer.get("value").cloned().unwrap_or_default();
        let Some(code) = value.get("error").and_then(Value::as_str) else {
            return Ok(value);
        };
        let message = value.get("message").and_then(Value::as_str);
        Err(Refused {
            code: code.to_owned(),
            message: message.unwrap_or_default().to_owned(),
        })
    }

    fn exchange(&self, method: &str, path: &str, body: &str) -> std::io::Result<Value> {
        let mut socket = TcpStream::connect(self.address)?;
        socket.set_read_timeout(Some(TIMEOUT))?;
        let (host, length) = (self.address, body.len());
        write!(
            socket,
            "{method} {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\
             Content-Type: application/json; charset=utf-8\r\nContent-Length: {length}\r\n\r\n{body}"
        )?;
        // chromedriver keeps the connection open, whatever it is asked.
        let mut reader = BufReader::new(socket);
        let mut length = 0;
        let mut line = String::new();
        while reader.read_line(&mut line)? > 2 {
            let header = line.to_ascii_lowercase();
            if let Some(value) = header.strip_prefix("content-length:") {
                length = value.trim().parse().unwrap_or_default();
            }
            line.clear();
        }
        let mut body = vec![0; length];
        reader.read_exact(&mut body)?;
        Ok(serde_json::from_slice(&body)?)
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // The shell kills the group as soon as its input has ended.
        drop(self.shell.stdin.take());
        let _ = self.shell.wait();
    }
}
