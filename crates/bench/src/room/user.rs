//! The commands of the operator, and the submitter's script.

use super::Room;
use super::figures::Map;
use anyhow::{Context as _, Result, bail, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::File;
use std::process::Stdio;
use tests::command_line::manyhands;
use tests::python_program::{python_program, with_client};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::time::Instant;

/// Dropping it interrupts the script, which then ends the commands that it has started.
struct Script(Child);

impl Drop for Script {
    fn drop(&mut self) {
        if let Some(id) = self.0.id() {
            let _ = kill(Pid::from_raw(id.cast_signed()), Signal::SIGINT);
        }
    }
}

pub(super) async fn publish(room: &Room) -> Result<()> {
    let module = python_program().to_string_lossy();
    let notes = format!(
        "--notes={}",
        python_program().with_extension("notes").display()
    );
    operate(room, &["program", "add", &module, &notes]).await?;
    if room.scenario.preload {
        operate(room, &["program", "preload", "python"]).await?;
    }
    Ok(())
}

pub(super) async fn operate(room: &Room, args: &[&str]) -> Result<Vec<u8>> {
    let ran = in_room(room, Command::new(manyhands()))
        .args(args)
        .output()
        .await?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{}: {said}", args.join(" "));
    Ok(ran.stdout)
}

/// Runs `python/room.py`, and logs its steps.
pub(super) async fn run_maps(room: &Room) -> Result<()> {
    let messages = room.folder.join("client.log");
    let child = in_room(room, with_client().into())
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/python/room.py"))
        .arg(serde_json::to_string(&room.scenario)?)
        .stdout(Stdio::piped())
        .stderr(File::create(&messages)?)
        .spawn()?;
    let mut script = Script(child);
    let mut lines = BufReader::new(script.0.stdout.take().context("no pipe")?).lines();
    while let Some(line) = lines.next_line().await? {
        if let Some(both) = line.strip_prefix("against ") {
            room.log.borrow_mut().against_standard = Some(serde_json::from_str(both)?);
            continue;
        }
        let (now, maps) = (Instant::now(), &mut room.log.borrow_mut().maps);
        match (line.split_once(' '), maps.last_mut()) {
            (Some(("begin", work)), _) => maps.push(Map {
                work_s: work.parse()?,
                began: now,
                posted: None,
                ended: None,
            }),
            (Some(("posted", cpu)), Some(map)) => map.posted = Some((now, cpu.parse()?)),
            (None, Some(map)) if line == "end" => map.ended = Some(now),
            _ => bail!("the script printed {line:?}"),
        }
    }
    let status = script.0.wait().await?;
    ensure!(status.success(), "see {}", messages.display());
    Ok(())
}

fn in_room(room: &Room, mut command: Command) -> Command {
    command
        .current_dir(&room.folder)
        .env("MANYHANDS_URL", format!("http://{}", room.server))
        .env("MANYHANDS_DATA", room.folder.join("data"))
        // Linking Python has left its machine code there, so no trial waits for the compiler.
        .env("MANYHANDS_CACHE", python_program().with_file_name("cache"));
    command
}
