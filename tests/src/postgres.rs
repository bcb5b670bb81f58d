//! Temporary PostgreSQL: one server for each test process, one database for each test.
//!
//! It listens only on a Unix socket in its own directory. A shell starts it and then reads its own
//! standard input, which ends with the test process. Then the shell stops the server and deletes
//! the files.

use crate::ports::free_address;
use crate::temp_dir::{TempDir, in_memory, temp_dir};
use anyhow::{Context as _, bail, ensure};
use std::ffi::OsString;
use std::io::{BufRead as _, BufReader};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};

/// Advice if PostgreSQL is missing.
const MISSING: &str =
    "PostgreSQL is not installed: install the package postgresql (its service need not run)";

/// `$1` is the folder of PostgreSQL's programs, and `$2` that for its data directory. The data
/// directory must belong to the user that runs the server.
const SCRIPT: &str = r#"
trap '' INT TERM HUP
dir=$(mktemp -d "$2"/manyhands-postgres-XXXXXX) || exit 1
"$1/initdb" -D "$dir/data" -U test --auth=trust --no-sync --encoding=UTF8 --locale=C >"$dir/log" 2>&1 &&
"$1/pg_ctl" -D "$dir/data" -l "$dir/log" -w -o "-k $dir -c listen_addresses='' -c fsync=off -c full_page_writes=off -c autovacuum=off -c wal_level=minimal -c max_wal_senders=0 -c max_wal_size=128MB -c max_connections=200" start >>"$dir/log" 2>&1
if [ $? -eq 0 ]; then echo "$dir"; else tail -n 1 "$dir/log" >&2; echo; fi
cat >/dev/null
"$1/pg_ctl" -D "$dir/data" -m immediate stop >/dev/null 2>&1
rm -rf "$dir"
"#;

/// The same over TCP with TLS and passwords. `$2` and `$3` are certificate and key, `$4` is the
/// port.
const TLS_SCRIPT: &str = r#"
trap '' INT TERM HUP
dir=$(mktemp -d /tmp/manyhands-postgres-XXXXXX) || exit 1
umask 077
echo secret >"$dir/password"
"$1/initdb" -D "$dir/data" -U test --auth=scram-sha-256 --pwfile="$dir/password" --no-sync --encoding=UTF8 --locale=C >"$dir/log" 2>&1 &&
cp "$2" "$dir/data/server.crt" && cp "$3" "$dir/data/server.key" &&
"$1/pg_ctl" -D "$dir/data" -l "$dir/log" -w -o "-k $dir -c listen_addresses=127.0.0.1 -c port=$4 -c ssl=on -c fsync=off" start >>"$dir/log" 2>&1
if [ $? -eq 0 ]; then echo "$dir"; else tail -n 1 "$dir/log" >&2; echo; fi
cat >/dev/null
"$1/pg_ctl" -D "$dir/data" -m immediate stop >/dev/null 2>&1
rm -rf "$dir"
"#;

/// A separate server with TLS and a password. Dropping it stops the server.
#[derive(Debug)]
pub struct TlsServer {
    /// `postgres://test@localhost:PORT/postgres`; the password is `secret`.
    pub url: String,
    /// Its certificate in PEM.
    pub certificate: PathBuf,
    _files: TempDir,
    _shell: Child,
}

impl TlsServer {
    /// Starts it.
    pub fn start() -> Self {
        let files = temp_dir();
        let made = rcgen::generate_simple_self_signed(vec!["localhost".into()]);
        let made = made.expect("the name is a name");
        let (certificate, key) = (files.path().join("cert.pem"), files.path().join("key.pem"));
        std::fs::write(&certificate, made.cert.pem()).expect("it can be written");
        std::fs::write(&key, made.signing_key.serialize_pem()).expect("it can be written");
        let port = free_address().port();
        let args: [OsString; 3] = [
            certificate.clone().into(),
            key.into(),
            port.to_string().into(),
        ];
        let programs = programs().expect(MISSING);
        let (shell, _) = begin(TLS_SCRIPT, &programs, &args).expect("PostgreSQL starts");
        Self {
            url: format!("postgres://test@localhost:{port}/postgres"),
            certificate,
            _files: files,
            _shell: shell,
        }
    }
}

/// A separate server with one database, which a test may stop. Dropping it stops it for good.
#[derive(Debug)]
pub struct OwnServer {
    pub url: String,
    server: Server,
}

impl OwnServer {
    pub fn start() -> Self {
        let server = Server::start().expect("PostgreSQL starts");
        let url = server.new_database().expect("the server was started");
        Self { url, server }
    }

    /// Stops it. `mode` is `fast`, or `immediate` for a crash.
    pub fn stop(&self, mode: &str) {
        self.control(&["stop", "--mode", mode]);
    }

    pub fn start_again(&self) {
        // Unlike `start`, this uses the options of the last start.
        self.control(&["restart", "--log", "log"]);
    }

    fn control(&self, args: &[&str]) {
        let command = unprivileged(&self.server.programs.join("pg_ctl"));
        let done = command
            .expect("the user is known")
            .args(args)
            .args(["--wait", "--pgdata", "data"])
            .current_dir(&self.server.socket_dir)
            .output()
            .expect("pg_ctl is installed with PostgreSQL");
        assert!(done.status.success(), "{done:?}");
    }
}

#[derive(Debug)]
struct Server {
    programs: PathBuf,
    socket_dir: String,
    /// Holds the pipe to the shell. Closing it stops the server.
    _shell: Child,
}

static SERVER: LazyLock<Result<Server, String>> =
    LazyLock::new(|| Server::start().map_err(|error| format!("{error:#}")));
static DATABASES: AtomicU32 = AtomicU32::new(0);

/// The URL of a new, empty database.
pub fn new_database() -> String {
    match &*SERVER {
        Ok(server) => server.new_database().expect("the server was started"),
        Err(message) => panic!("{message}"),
    }
}

/// Answer of a database of [`new_database`] to a query: the first column of each row.
pub fn ask(database: &str, query: &str) -> Vec<String> {
    let programs = &SERVER.as_ref().expect("the database was made").programs;
    let asked = Command::new(programs.join("psql"))
        .args([
            "--no-psqlrc",
            "--tuples-only",
            "--no-align",
            "--dbname",
            database,
        ])
        .args(["--command", query])
        .output()
        .expect("psql is installed with PostgreSQL");
    let told = String::from_utf8_lossy(&asked.stderr);
    assert!(asked.status.success(), "{query}: {told}");
    let rows = String::from_utf8_lossy(&asked.stdout);
    rows.lines().map(str::to_owned).collect()
}

/// Whether any row of a database of [`new_database`] has this text, also in a column of bytes.
pub fn has_text(database: &str, text: &str) -> bool {
    let dump = dump(database);
    dump.contains(text) || dump.contains(&shared::ids::to_hex(text.as_bytes()))
}

/// What `pg_dump` prints for a database of [`new_database`].
pub fn dump(database: &str) -> String {
    let programs = &SERVER.as_ref().expect("the database was made").programs;
    let dumped = Command::new(programs.join("pg_dump"))
        .args(["--dbname", database])
        .output()
        .expect("pg_dump is installed with PostgreSQL");
    assert!(dumped.status.success(), "{dumped:?}");
    String::from_utf8_lossy(&dumped.stdout).into_owned()
}

/// A new database with the contents of a dump of `pg_dump`.
pub fn restored(dump: &Path) -> String {
    let database = new_database();
    let programs = &SERVER.as_ref().expect("the database was made").programs;
    let loaded = Command::new(programs.join("psql"))
        .args(["--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"])
        .args(["--dbname", &database, "--file"])
        .arg(dump)
        .output()
        .expect("psql is installed with PostgreSQL");
    let told = String::from_utf8_lossy(&loaded.stderr);
    assert!(loaded.status.success(), "{}: {told}", dump.display());
    database
}

impl Server {
    fn start() -> anyhow::Result<Self> {
        let programs = programs()?;
        // Not `TMPDIR`: the server's user may have no access to it.
        let folder = in_memory().unwrap_or(Path::new("/tmp"));
        let (shell, socket_dir) = begin(SCRIPT, &programs, &[folder.into()])?;
        Ok(Self {
            programs,
            socket_dir,
            _shell: shell,
        })
    }

    fn new_database(&self) -> anyhow::Result<String> {
        let name = format!("test_{}", DATABASES.fetch_add(1, Ordering::SeqCst));
        let done = Command::new(self.programs.join("createdb"))
            .args(["-h", &self.socket_dir, "-U", "test", &name])
            .status()?;
        ensure!(done.success(), "createdb {name} failed");
        Ok(format!(
            "postgres://test@localhost/{name}?host={}",
            self.socket_dir
        ))
    }
}

/// Starts a server with a script. Returns the shell that runs it, and its directory.
fn begin(script: &str, programs: &Path, args: &[OsString]) -> anyhow::Result<(Child, String)> {
    let mut shell = unprivileged(Path::new("sh"))?
        .args(["-c", script, "sh"])
        .arg(programs)
        .args(args)
        .current_dir("/")
        .process_group(0)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .context("cannot start a shell for PostgreSQL")?;
    let stdout = shell.stdout.take().context("stdout is piped")?;
    let mut directory = String::new();
    BufReader::new(stdout).read_line(&mut directory)?;
    let directory = directory.trim().to_owned();
    ensure!(
        !directory.is_empty(),
        "PostgreSQL does not start; its last words are above"
    );
    Ok((shell, directory))
}

/// A command that runs as the server's user.
fn unprivileged(program: &Path) -> anyhow::Result<Command> {
    if !is_root()? {
        return Ok(Command::new(program));
    }
    let mut command = Command::new("runuser");
    command.args(["-u", "nobody", "--"]).arg(program);
    Ok(command)
}

/// Debian keeps the server's programs out of the PATH, one directory a version.
fn programs() -> anyhow::Result<PathBuf> {
    crate::require("Postgres");
    let versions = Path::new("/usr/lib/postgresql").read_dir();
    let bin = versions.into_iter().flatten().flatten();
    let bin = bin.map(|version| version.path().join("bin"));
    let in_path = ["/usr/local/bin", "/usr/bin", "/opt/homebrew/bin"].map(PathBuf::from);
    let newest = bin
        .chain(in_path)
        .filter(|bin| bin.join("initdb").exists() && bin.join("pg_ctl").exists())
        .max_by_key(|bin| {
            let version = bin.parent().and_then(Path::file_name);
            version.and_then(|name| name.to_str()?.parse::<u32>().ok())
        });
    newest.context(MISSING)
}

/// PostgreSQL refuses to run as root.
fn is_root() -> anyhow::Result<bool> {
    let id = Command::new("id").arg("-u").output()?;
    if !id.status.success() {
        bail!("`id -u` failed");
    }
    Ok(id.stdout.trim_ascii() == b"0")
}
