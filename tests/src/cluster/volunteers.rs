//! Volunteers of a cluster: starts, pauses and kills them.

use super::Cluster;
use crate::signal;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::process::{Child, Stdio};

/// A running volunteer.
#[derive(Debug)]
pub(super) struct Volunteer {
    pub(super) name: String,
    pub(super) process: Child,
}

impl Cluster {
    /// Starts volunteers with one slot, each on a network of its own, and waits until all have
    /// joined.
    pub fn add_volunteers(&mut self, names: &[&str]) {
        self.add_volunteers_with(names, &[]);
    }

    /// Like [`add_volunteers`](Self::add_volunteers), with volunteers that compile nothing. For
    /// short jobs in JavaScript or Python, whose interpreters take long to compile.
    pub fn add_interpreting_volunteers(&mut self, names: &[&str]) {
        self.add_volunteers_with(names, &["--engine", "wasmi"]);
    }

    /// Like [`add_volunteers`](Self::add_volunteers), with further flags.
    pub fn add_volunteers_with(&mut self, names: &[&str], args: &[&str]) {
        for name in names {
            let address = self.new_address();
            self.spawn_volunteer(name, &address, args);
        }
        for name in names {
            self.until_joined(name);
        }
    }

    /// Starts a volunteer with one slot on a network of its own and waits until it has joined.
    pub fn volunteer(&mut self, name: &str, args: &[&str]) {
        let address = self.new_address();
        self.volunteer_at(name, &address, args);
    }

    fn new_address(&self) -> String {
        format!("127.0.{}.1", self.volunteers.len() + 1)
    }

    /// Starts a volunteer that connects from `address`.
    pub fn volunteer_at(&mut self, name: &str, address: &str, args: &[&str]) {
        self.spawn_volunteer(name, address, args);
        self.until_joined(name);
    }

    fn until_joined(&self, name: &str) {
        self.until(&format!("{name} has joined"), |cluster| {
            cluster
                .user
                .home()
                .join(name)
                .join("node.key")
                .exists()
                .then_some(())?;
            cluster.node(name).filter(|node| node.slots > 0).map(|_| ())
        });
    }

    /// Starts a volunteer that connects from `address`, without waiting for it: a liar may be
    /// banned before it is seen.
    pub fn spawn_volunteer(&mut self, name: &str, address: &str, args: &[&str]) {
        let url = self.url();
        let mut all = vec!["volunteer", "--data", name, "--bind", address];
        if !args.contains(&"--url") {
            all.extend(["--url", &url]);
        }
        if !args.contains(&"--slots") {
            all.extend(["--slots", "1"]);
        }
        all.extend(args);
        let log = std::fs::File::create(self.user.home().join(format!("{name}.log")));
        let mut command = self.user.command(&all);
        let log = log.expect("a log");
        let process = command
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("a volunteer starts");
        self.volunteers.push(Volunteer {
            name: name.to_owned(),
            process,
        });
    }

    /// Waits until all these volunteers are banned.
    #[track_caller]
    pub fn until_banned(&self, names: &[&str]) {
        for name in names {
            self.until(&format!("{name} is banned"), |cluster| {
                cluster.node(name)?.reputation.banned_until_ms
            });
        }
    }

    /// Fails the test if one of these volunteers is paused or banned.
    #[track_caller]
    pub fn assert_unpunished(&self, names: &[&str]) {
        for name in names {
            let reputation = self.node(name).expect("it has joined").reputation;
            let until = (reputation.rests_until_ms, reputation.banned_until_ms);
            assert_eq!(until, (None, None), "{name} is paused or banned");
        }
    }

    /// Kills a volunteer with signal 9.
    pub fn kill_volunteer(&mut self, name: &str) {
        let process = self.process_of(name);
        process.kill().expect("our own process can be killed");
        process.wait().expect("a killed process ends");
        self.volunteers.retain(|volunteer| volunteer.name != name);
    }

    /// Ids of the processes in which a volunteer runs guests.
    pub fn guest_processes(&self, name: &str) -> Vec<i32> {
        let mut all = self.volunteers.iter();
        let volunteer = all.find(|volunteer| volunteer.name == name);
        let parent = volunteer.expect("such a volunteer runs").process.id();
        let children = children_of(parent.cast_signed());
        // At the lowest priority, the volunteer goes on in its only child.
        let below: Vec<i32> = children.iter().copied().flat_map(children_of).collect();
        if below.is_empty() { children } else { below }
    }

    /// Kills these processes with signal 9.
    pub fn kill_guest_processes(&self, name: &str) {
        for id in self.guest_processes(name) {
            // It may have ended meanwhile.
            let _ = kill(Pid::from_raw(id), Signal::SIGKILL);
        }
    }

    /// Pauses volunteers while `then` runs. So their tasks are still open then, however fast they
    /// are.
    pub fn while_paused(&mut self, names: &[&str], then: impl FnOnce(&mut Self)) {
        for name in names {
            signal::pause(self.process_of(name));
        }
        then(self);
        // Some may have been killed meanwhile.
        for volunteer in &self.volunteers {
            if names.contains(&volunteer.name.as_str()) {
                signal::resume(&volunteer.process);
            }
        }
    }

    fn process_of(&mut self, name: &str) -> &mut Child {
        let mut all = self.volunteers.iter_mut();
        let found = all.find(|volunteer| volunteer.name == name);
        &mut found.expect("such a volunteer runs").process
    }
}

fn children_of(parent: i32) -> Vec<i32> {
    let parent = format!("PPid:\t{parent}");
    let is_child = |id: &i32| {
        let status = std::fs::read_to_string(format!("/proc/{id}/status"));
        status.is_ok_and(|status| status.lines().any(|line| line == parent))
    };
    let processes = std::fs::read_dir("/proc").expect("Linux lists its processes");
    let ids = processes
        .flatten()
        .filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    ids.filter(is_child).collect()
}
