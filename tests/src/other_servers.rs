//! MinIO and nginx on loopback. Mark a test that starts one with
//! `#[ignore = "needs micromamba, for MinIO and nginx"]`.

use crate::cluster::get;
use crate::ports::free_address;
use crate::temp_dir::{TempDir, temp_dir};
use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

const TIMEOUT: Duration = Duration::from_mins(2);
const KEY: &str = "manyhands";
const SECRET: &str = "a secret of the tests";

/// A process with a folder and a port of its own. Dropping it kills the process.
#[derive(Debug)]
pub struct OtherServer {
    command: Command,
    /// A path that it answers with 200 once it is ready.
    ready: &'static str,
    address: SocketAddr,
    process: Option<Child>,
    folder: TempDir,
}

impl OtherServer {
    /// An S3 server with the empty bucket `hands`.
    pub fn minio() -> Self {
        let (folder, address) = (temp_dir(), free_address());
        fs::create_dir_all(folder.path().join("data/hands")).expect("a folder");
        let credentials = format!("aws_access_key_id = {KEY}\naws_secret_access_key = {SECRET}\n");
        fs::write(folder.path().join("credentials"), credentials).expect("a file");
        let mut command = Command::new("minio");
        command
            .args([
                "server",
                "data",
                "--quiet",
                "--address",
                &address.to_string(),
            ])
            .env("HOME", folder.path())
            .envs([("MINIO_ROOT_USER", KEY), ("MINIO_ROOT_PASSWORD", SECRET)])
            // Otherwise it asks its makers for updates, and opens a second port.
            .envs([("MINIO_UPDATE", "off"), ("MINIO_BROWSER", "off")]);
        Self::start(command, "/minio/health/cluster", address, folder)
    }

    /// nginx with `packaging/nginx-cluster.conf`, without TLS, before these three coordinators.
    pub fn nginx(address: SocketAddr, coordinators: [SocketAddr; 3]) -> Self {
        let site = include_str!("../../packaging/nginx-cluster.conf");
        let lines = site
            .lines()
            .filter(|line| !line.contains("ssl_certificate"));
        let mut site = lines.collect::<Vec<_>>().join("\n");
        site = site.replace("443 ssl", &address.to_string());
        for (number, coordinator) in (1..).zip(coordinators) {
            site = site.replace(&format!("10.0.0.{number}:8080"), &coordinator.to_string());
        }
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        let temporary = temporary.map(|name| format!("{name}_temp_path {name};"));
        // As root it looks for a user and a group that not every system has. Others ignore the line.
        let whole = format!(
            "user root; daemon off; master_process off; pid nginx.pid; error_log stderr; events {{}}\n\
             http {{ access_log off; {}\n{site}\n}}",
            temporary.join(" ")
        );
        let folder = temp_dir();
        fs::write(folder.path().join("nginx.conf"), whole).expect("a file");
        let mut command = Command::new("nginx");
        command.args(["-e", "stderr", "-c", "nginx.conf", "-p"]);
        command.arg(folder.path());
        Self::start(command, "/livez", address, folder)
    }

    fn start(command: Command, ready: &'static str, address: SocketAddr, folder: TempDir) -> Self {
        let mut server = Self {
            command,
            ready,
            address,
            process: None,
            folder,
        };
        server.start_again();
        server
    }

    /// Starts it after it was killed, and waits until it is ready.
    pub fn start_again(&mut self) {
        let log = self.folder().join("log");
        let messages = File::create(&log).expect("a log");
        let command = self.command.current_dir(self.folder.path());
        let command = command.stdin(Stdio::null()).stdout(Stdio::null());
        let started = command.stderr(messages).spawn();
        let process = self
            .process
            .insert(started.expect("`cargo xtask test` installs it"));
        let began = Instant::now();
        while get(self.address, self.ready).is_none_or(|(status, _)| status != 200) {
            let runs = process.try_wait().expect("our own process").is_none();
            let told = fs::read_to_string(&log).unwrap_or_default();
            assert!(
                runs && began.elapsed() < TIMEOUT,
                "it does not start: {told}"
            );
            std::thread::park_timeout(Duration::from_millis(50));
        }
    }

    /// Kills it with signal 9.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // It may have ended already.
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// The file with MinIO's keys.
    pub fn credentials(&self) -> PathBuf {
        self.folder().join("credentials")
    }

    /// Flags for a blob store below `prefix` in MinIO's bucket, which is reached at `endpoint`.
    pub fn blob_args(&self, prefix: &str, endpoint: &str) -> Vec<String> {
        vec![
            format!("--blobs=s3://hands/{prefix}"),
            format!("--s3-endpoint={endpoint}"),
            format!("--s3-credentials={}", self.credentials().display()),
        ]
    }
}

impl Drop for OtherServer {
    fn drop(&mut self) {
        self.kill();
    }
}
