//! Storage nodes in processes of their own.

use crate::command_line::CommandLine;
use crate::ports::free_address;
use crate::signal;
use std::fs::{File, OpenOptions};
use std::io::{BufRead as _, BufReader, Read as _, Seek as _, SeekFrom, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

/// Pause between two checks of a condition.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// Bytes at the beginning of SQLite's write-ahead log, and before each page in it.
const WAL_HEADER: usize = 32;
const WAL_FRAME_HEADER: usize = 24;

/// Storage nodes s1, s2, …. Dropping this kills them all.
#[derive(Debug)]
pub struct StorageNodes {
    home: PathBuf,
    nodes: Vec<Node>,
}

#[derive(Debug)]
struct Node {
    name: String,
    address: SocketAddr,
    process: Option<Child>,
}

impl StorageNodes {
    /// Starts `count` storage nodes in the user's home.
    pub fn start(user: &CommandLine, count: usize) -> Self {
        let mut nodes = Self {
            home: user.home().to_owned(),
            nodes: Vec::new(),
        };
        for number in 1..=count {
            nodes.add(user, &format!("s{number}"));
        }
        nodes
    }

    /// Starts one more.
    pub fn add(&mut self, user: &CommandLine, name: &str) {
        self.nodes.push(Node {
            name: name.to_owned(),
            address: free_address(),
            process: None,
        });
        self.start_again(user, name);
    }

    /// Approves a policy as the operator of a storage node.
    pub fn approve(&self, user: &CommandLine, name: &str, policy: &str) {
        let name = &self.node(name).name;
        let approve = ["storage", "--data", name, "--accept-policy", policy];
        let _ = user.run(&approve).ended(0);
    }

    /// `--storage URL` for each of them, for `manyhands serve`.
    pub fn serve_args(&self) -> Vec<String> {
        let urls = self
            .nodes
            .iter()
            .map(|node| format!("http://{}", node.address));
        urls.flat_map(|url| ["--storage".to_owned(), url]).collect()
    }

    /// Their names.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.nodes.iter().map(|node| node.name.as_str())
    }

    /// URL of a storage node.
    pub fn url(&self, name: &str) -> String {
        format!("http://{}", self.node(name).address)
    }

    /// Address of a storage node.
    pub fn address(&self, name: &str) -> SocketAddr {
        self.node(name).address
    }

    /// Data directory of a storage node.
    pub fn directory(&self, name: &str) -> PathBuf {
        self.home.join(name)
    }

    /// Starts a storage node that does not run.
    pub fn start_again(&mut self, user: &CommandLine, name: &str) {
        self.start_with(user, name, &[]);
    }

    /// Like [`start_again`](Self::start_again), with further flags.
    pub fn start_with(&mut self, user: &CommandLine, name: &str, flags: &[&str]) {
        let node = self.node_mut(name);
        let listen = node.address.to_string();
        let log = OpenOptions::new()
            .create(true)
            .append(true)
            .open(user.home().join(format!("{name}.log")));
        let args = [
            "storage", "--data", name, "--listen", &listen, "--name", name,
        ];
        let mut command = user.command(&[&args[..], flags].concat());
        let process = command
            .stdout(Stdio::null())
            .stderr(log.expect("a log"))
            .spawn();
        node.process = Some(process.expect("a storage node starts"));
        let address = node.address;
        while TcpStream::connect(address).is_err() {
            let ended = process_of(node).try_wait().expect("our own process");
            assert!(
                ended.is_none(),
                "{name} has ended: {ended:?}; see {name}.log"
            );
            std::thread::park_timeout(LOOK_EVERY);
        }
    }

    /// Kills a storage node, and starts it again as the second aggregator of private sums.
    pub fn restart_as_aggregator(&mut self, user: &CommandLine, name: &str) {
        self.kill(name);
        self.start_with(user, name, &["--aggregator"]);
    }

    /// Whether a storage node was started since it was last killed or stopped.
    pub fn is_running(&self, name: &str) -> bool {
        self.node(name).process.is_some()
    }

    /// Kills a storage node with signal 9.
    pub fn kill(&mut self, name: &str) {
        let mut process = self.node_mut(name).process.take().expect("it runs");
        process.kill().expect("our own process can be killed");
        process.wait().expect("a killed process ends");
    }

    /// Stops a storage node and waits for its end. Then all its data is in its database, and none
    /// in the write-ahead log.
    pub fn stop(&mut self, name: &str) {
        let mut process = self.node_mut(name).process.take().expect("it runs");
        crate::signal::terminate(&process);
        let ended = process.wait().expect("our own process");
        assert!(ended.success(), "{name}: {ended}");
    }

    /// Flips one bit in the middle of the write-ahead log that a killed storage node has left.
    pub fn flip_log(&self, name: &str) {
        let path = self.directory(name).join("storage.sqlite-wal");
        let mut log = std::fs::read(&path).expect("it has a write-ahead log");
        let middle = log.len() / 2;
        *log.get_mut(middle).expect("it is not empty") ^= 1;
        std::fs::write(path, log).expect("it can be written");
    }

    /// Flips one bit of a storage node's database, in the middle of the bytes `find`.
    pub fn flip(&self, name: &str, find: &[u8]) {
        let path = self.directory(name).join("storage.sqlite");
        let mut file = OpenOptions::new().read(true).write(true).open(path);
        let file: &mut File = file.as_mut().expect("it has a database");
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).expect("it can be read");
        let at = bytes.windows(find.len()).position(|window| window == find);
        let at = at.expect("it is in the database") + find.len() / 2;
        let flipped = bytes.get(at).expect("it is inside") ^ 1;
        file.seek(SeekFrom::Start(at as u64)).expect("it is inside");
        file.write_all(&[flipped]).expect("it can be written");
    }

    /// Tears the last transaction of a killed storage node, as a loss of power does before a sync.
    pub fn tear(&self, name: &str, how: Torn) {
        let path = self.directory(name).join("storage.sqlite-wal");
        let mut log = std::fs::read(&path).expect("it has a write-ahead log");
        let last = last_frame(&log).expect("something was written");
        let middle = last + WAL_FRAME_HEADER + 1000;
        match how {
            Torn::Truncated => log.truncate(middle),
            Torn::HalfWritten => log.get_mut(middle..).expect("a page is longer").fill(0),
        }
        std::fs::write(path, log).expect("it can be written");
    }

    /// Deletes the database of a storage node, but not its keys.
    pub fn wipe(&self, name: &str) {
        wipe(&self.directory(name));
    }

    /// Pauses a storage node. Connections to it hang until [`StorageNodes::resume`].
    pub fn pause(&self, name: &str) {
        signal::pause(self.running(name));
    }

    /// Resumes a storage node.
    pub fn resume(&self, name: &str) {
        signal::resume(self.running(name));
    }

    fn running(&self, name: &str) -> &Child {
        self.node(name).process.as_ref().expect("it runs")
    }

    fn node(&self, name: &str) -> &Node {
        let found = self.nodes.iter().find(|node| node.name == name);
        found.expect("there is such a storage node")
    }

    fn node_mut(&mut self, name: &str) -> &mut Node {
        let found = self.nodes.iter_mut().find(|node| node.name == name);
        found.expect("there is such a storage node")
    }
}

/// Starts a storage node with these flags that logs each request, makes a request with `ask`, and
/// kills the node. Returns the answer and the log.
pub fn log_of_request<T>(
    user: &CommandLine,
    flags: &[&str],
    ask: impl FnOnce(SocketAddr) -> T,
) -> (T, String) {
    let args = ["storage", "--data", "s1", "--listen", "127.0.0.1:0"];
    let mut command = user.command(&[&args[..], flags].concat());
    command.env("RUST_LOG", "info,access=debug");
    let started = command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn();
    let mut node = started.expect("a storage node starts");
    let mut url = String::new();
    let said = node.stdout.take().expect("a pipe");
    let read = BufReader::new(said).read_line(&mut url);
    assert!(read.expect("its address is text") > 0);
    let address = url.trim().strip_prefix("http://").expect("a URL");
    let answer = ask(address.parse().expect("an address"));
    node.kill().expect("our own process");
    node.wait().expect("a killed process ends");
    let mut log = String::new();
    let mut stderr = node.stderr.take().expect("a pipe");
    stderr.read_to_string(&mut log).expect("a log is text");
    (answer, log)
}

/// Deletes the database of the storage node in this directory but not its keys.
pub fn wipe(directory: &Path) {
    for file in ["storage.sqlite", "storage.sqlite-wal", "storage.sqlite-shm"] {
        let path = directory.join(file);
        if path.exists() {
            std::fs::remove_file(path).expect("it can be deleted");
        }
    }
}

/// How a write is torn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Torn {
    /// The file ends in the middle of a page.
    Truncated,
    /// The file has its full length, but the rest of the page is missing.
    HalfWritten,
}

/// Offset of the last frame in SQLite's write-ahead log. Frames behind it belong to an earlier
/// round, with other salts.
fn last_frame(log: &[u8]) -> Option<usize> {
    let page = u32::from_be_bytes(log.get(8..12)?.try_into().ok()?);
    let salts = log.get(16..24)?;
    let frame = WAL_FRAME_HEADER + usize::try_from(page).ok()?;
    let frames = (WAL_HEADER..log.len()).step_by(frame);
    frames
        .take_while(|at| log.get(at + 8..at + 16) == Some(salts))
        .last()
}

fn process_of(node: &mut Node) -> &mut Child {
    node.process.as_mut().expect("it was started")
}

impl Drop for StorageNodes {
    fn drop(&mut self) {
        for node in &mut self.nodes {
            if let Some(process) = &mut node.process {
                // It may have ended already.
                let _ = process.kill();
                let _ = process.wait();
            }
        }
    }
}
