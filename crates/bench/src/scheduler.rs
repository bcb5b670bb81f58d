//! Benchmark of the scheduler alone: time for each kind of event, and memory for nodes and tasks.
//! The mean is processor time (Linux only) and includes the measuring itself. Single kinds of
//! events are measured in wall-clock time, so run it on an idle machine.
//!
//! There is no store, so committed tasks are never checked again. `bench trust` does that.

use coordinator::scheduler::{
    Decision, Defences, Effect, Event, JobPlan, Network, NodeId, NodeInfo, Refereed, Reputation,
    Scheduler, SchedulerConfig, SeatRef, TaskSet,
};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, SubmitterKey, UnixMs};
use shared::job::{Policy, PolicyProgram};
use shared::selection::{Engine, Weights};
use shared::vote::outcome::{Outcome, Status};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// Number of votes that are measured, after the nodes have filled their windows.
const VOTES: u64 = 1_000_000;
/// Number of votes after which one node leaves and one joins.
const VOTES_A_VISIT: u64 = 100;
/// Votes of one slot in a second. Sets the clock that the scheduler is given.
const VOTES_A_SECOND: u64 = 1;
const SLOTS: u16 = 4;
/// The runs with and without a policy program take this many turns, so that changes in the
/// machine's speed affect both alike.
const TURNS: u64 = 40;
/// Most that a policy program may cost, in percent of the time without one.
const POLICY_TARGET: u128 = 110;

#[derive(Clone, Copy)]
struct Size {
    nodes: u64,
    networks: u64,
    /// Jobs that share the tasks.
    jobs: u64,
    tasks: u64,
    liars_percent: u64,
    /// Whether half of the nodes are proven. Otherwise none is.
    are_known: bool,
    defences: Defences,
    has_policy_program: bool,
}

/// Processor time of a run, in ns.
struct Mean {
    for_event: u128,
    for_task: u128,
}

/// Number and total time of the events of one kind.
#[derive(Default, Clone, Copy)]
struct Cost {
    events: u32,
    time: Duration,
}

impl Cost {
    fn ns(self) -> u128 {
        self.time.as_nanos() / u128::from(self.events.max(1))
    }
}

#[derive(Default)]
struct Costs {
    votes: Cost,
    slots: Cost,
    commits: Cost,
    joins: Cost,
    leaves: Cost,
    ticks: Cost,
}

struct World {
    size: Size,
    scheduler: Scheduler,
    effects: VecDeque<Effect>,
    now_us: u64,
    running: VecDeque<(NodeId, SeatRef)>,
    /// Number of the oldest connected node. `next` is the number of the next one to join.
    first: u64,
    next: u64,
    decided: u64,
    assigned: u64,
    /// The truth and the lie; all liars agree.
    outcomes: [Outcome; 2],
}

fn bytes(number: u64) -> [u8; 32] {
    let mut bytes = [0; 32];
    for (byte, from) in bytes.iter_mut().zip(number.to_be_bytes()) {
        *byte = from;
    }
    bytes
}

/// Excludes one of the five engines, and gives the other nodes three different weights.
fn weights() -> Weights {
    Weights::from_fn(|facts| match facts.engine {
        Engine::JavaScriptCore => 0,
        _ if facts.proven => 10,
        Engine::Wasmtime => 4,
        _ => 1,
    })
}

/// Memory of this process in bytes; 0 if it cannot be read.
fn memory() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let pages = line.and_then(|line| line.trim().strip_suffix(" kB")?.parse::<u64>().ok());
    pages.unwrap_or(0) * 1024
}

/// Processor time of this thread so far, in ns; 0 if it cannot be read.
fn processor_ns() -> u128 {
    let stat = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    let ns = stat.split(' ').next().and_then(|ns| ns.parse().ok());
    ns.unwrap_or(0)
}

impl World {
    fn new(size: Size) -> Self {
        let config = SchedulerConfig {
            defences: size.defences,
            ..SchedulerConfig::default()
        };
        Self {
            size,
            scheduler: Scheduler::new(config, [1; 32]),
            now_us: 1_000_000_000_000,
            effects: VecDeque::new(),
            running: VecDeque::new(),
            first: 0,
            next: 0,
            decided: 0,
            assigned: 0,
            outcomes: [0, 1].map(|fuel| Outcome::failed(Status::Trap, fuel)),
        }
    }

    fn tell(&mut self, cost: &mut Cost, event: Event) {
        let now = UnixMs(self.now_us / 1000);
        let started = Instant::now();
        self.scheduler.on_event(now, event);
        cost.time += started.elapsed();
        cost.events += 1;
        self.effects.extend(self.scheduler.drain_effects());
    }

    fn submit(&mut self, number: u64) {
        let tasks = u32::try_from(self.size.tasks / self.size.jobs).unwrap_or(u32::MAX);
        let policy = if self.size.has_policy_program {
            Policy::Program(PolicyProgram {
                module_sha256: Digest(bytes(1)),
                manifest_sha256: Digest(bytes(2)),
            })
        } else {
            Policy::Balanced
        };
        let job = JobId(bytes(number));
        let plan = JobPlan {
            id: job,
            submitter_key: SubmitterKey(bytes(number)),
            trust: 3,
            policy,
            referee: false,
            module_sha256: Digest(bytes(number % 7)),
            memory_pages: 1,
            wall_ms: 1000,
            undecided: TaskSet::full(tasks),
            accepted: 0,
            failed: 0,
        };
        self.tell(&mut Cost::default(), Event::JobAdded(plan));
        if self.size.has_policy_program {
            let weights = Some(weights());
            self.tell(&mut Cost::default(), Event::PolicyRun { job, weights });
        }
    }

    fn join(&mut self, costs: &mut Costs) {
        let number = self.next;
        self.next += 1;
        let node = NodeId(number);
        let info = NodeInfo {
            id: node,
            key: NodeKey(bytes(number)),
            owners: Vec::new(),
            network: Network((number % self.size.networks).to_be_bytes()),
            slots: SLOTS,
            memory_pages: 100,
            engines: 1 << (number % 5),
            machine: 0,
            pools: Vec::new(),
            reputation: if self.size.are_known && number.is_multiple_of(2) {
                Reputation::trusted()
            } else {
                Reputation::default()
            },
        };
        self.tell(&mut costs.joins, Event::NodeJoined(info));
        let free = SLOTS + 2;
        self.tell(&mut costs.slots, Event::Slots { node, free });
    }

    fn leave(&mut self, costs: &mut Costs) {
        let node = NodeId(self.first);
        self.first += 1;
        self.tell(&mut costs.leaves, Event::NodeLeft { node });
    }

    /// Carries out the scheduler's effects.
    fn apply_effects(&mut self, costs: &mut Costs) {
        while let Some(effect) = self.effects.pop_front() {
            match effect {
                Effect::Assign { node, seat } => {
                    self.assigned += 1;
                    self.running.push_back((node, seat));
                }
                Effect::Decided(Decision::Accepted(accepted)) => {
                    self.decided += 1;
                    let (job, task) = (accepted.job, accepted.task);
                    self.tell(&mut costs.commits, Event::Committed { job, task });
                }
                Effect::Referee { case, .. } => {
                    let result = Some(Refereed {
                        nonce: SeatNonce([0; SeatNonce::LEN]),
                        outcome: self.outcomes[0],
                        signature: Signature([0; 64]),
                    });
                    let answer = Event::Refereed { case, result };
                    self.tell(&mut costs.commits, answer);
                }
                Effect::Void(void) => {
                    let (job, task) = (void.job, void.task);
                    self.tell(&mut costs.commits, Event::Voided { job, task });
                }
                _ => {}
            }
        }
    }

    /// The node that has waited longest votes, and reports one free slot.
    fn vote(&mut self, costs: &mut Costs) -> bool {
        let Some((node, seat)) = self.running.pop_front() else {
            return false;
        };
        if node.0 < self.first {
            return true;
        }
        let [truth, lie] = self.outcomes;
        let lies = node.0 % 100 < self.size.liars_percent;
        let vote = Event::Voted {
            node,
            nonce: seat.nonce,
            outcome: if lies { lie } else { truth },
            signature: Signature([0; 64]),
            has_output: true,
        };
        self.tell(&mut costs.votes, vote);
        self.apply_effects(costs);
        self.tell(&mut costs.slots, Event::Slots { node, free: 1 });
        self.apply_effects(costs);
        true
    }
}

/// Prints the memory of idle nodes, of waiting tasks, and of running tasks with their assignments.
fn measure_memory(size: Size) {
    let mut world = World::new(size);
    let mut costs = Costs::default();
    let before = memory();
    for _ in 0..size.nodes {
        world.join(&mut costs);
        world.effects = VecDeque::new();
    }
    let with_nodes = memory();
    // While this is set, no task of the job starts.
    world.tell(&mut Cost::default(), Event::Held(true));
    world.submit(0);
    world.effects = VecDeque::new();
    let with_job = memory();
    world.tell(&mut Cost::default(), Event::Held(false));
    let effects = std::mem::take(&mut world.effects).into_iter();
    let running = effects.filter(|effect| matches!(effect, Effect::Assign { .. }));
    let running = running.count() as u64;
    println!(
        "memory: {} bytes a node, {} bytes for all {} waiting tasks, {} bytes an assignment with its part of the task",
        with_nodes.saturating_sub(before) / size.nodes,
        with_job.saturating_sub(with_nodes),
        size.tasks,
        memory().saturating_sub(with_job) / running.max(1),
    );
}

/// A world whose nodes have filled their windows, and what its votes have cost so far.
struct Run {
    world: World,
    costs: Costs,
    votes: u64,
    last_tick_us: u64,
    processor_ns: u128,
}

impl Run {
    fn new(size: Size) -> Self {
        let mut world = World::new(size);
        for number in 0..size.jobs {
            world.submit(number);
        }
        let mut filling = Costs::default();
        for _ in 0..size.nodes {
            world.join(&mut filling);
            world.apply_effects(&mut filling);
        }
        Self {
            world,
            costs: Costs::default(),
            votes: 0,
            last_tick_us: 0,
            processor_ns: 0,
        }
    }

    fn advance(&mut self, votes: u64) {
        let (world, costs) = (&mut self.world, &mut self.costs);
        let us_a_vote = 1_000_000 / (world.size.nodes * u64::from(SLOTS) * VOTES_A_SECOND).max(1);
        let started_ns = processor_ns();
        for vote in self.votes..self.votes + votes {
            let has_voted = world.vote(costs);
            world.now_us += us_a_vote;
            if !has_voted || world.now_us - self.last_tick_us >= 500_000 {
                self.last_tick_us = world.now_us;
                world.tell(&mut costs.ticks, Event::Tick);
                world.apply_effects(costs);
            }
            if vote % VOTES_A_VISIT == 0 {
                world.leave(costs);
                world.apply_effects(costs);
                world.join(costs);
                world.apply_effects(costs);
            }
        }
        self.votes += votes;
        self.processor_ns += processor_ns() - started_ns;
    }
}

fn measure(size: Size) -> Mean {
    let mut run = Run::new(size);
    run.advance(VOTES);
    report(run)
}

/// Prints the cost of each kind of event. Returns the means.
fn report(run: Run) -> Mean {
    let Run {
        world,
        costs,
        processor_ns,
        ..
    } = run;
    let size = world.size;
    let Costs {
        votes,
        slots,
        commits,
        joins,
        leaves,
        ticks,
    } = costs;
    let all = [votes, slots, commits, joins, leaves, ticks];
    let events: u32 = all.iter().map(|cost| cost.events).sum();
    let mean_ns = processor_ns / u128::from(events.max(1));
    let for_task = processor_ns / u128::from(world.decided.max(1));
    println!(
        "{} nodes, {} networks, {} jobs, {} % liars, {}, {}{}: {mean_ns} ns an event; by the clock: vote {}, slots {}, \
         commit {}, join {}, leave {}, tick {}; {} decided, {} assigned, {for_task} ns a task",
        size.nodes,
        size.networks,
        size.jobs,
        size.liars_percent,
        if size.are_known {
            "half proven"
        } else {
            "nobody proven"
        },
        if size.defences.reputation {
            "all defences"
        } else {
            "vote only"
        },
        if size.has_policy_program {
            ", policy program"
        } else {
            ""
        },
        votes.ns(),
        slots.ns(),
        commits.ns(),
        joins.ns(),
        leaves.ns(),
        ticks.ns(),
        world.decided,
        world.assigned,
    );
    Mean {
        for_event: mean_ns,
        for_task,
    }
}

/// Prints what a policy program costs. It compares the time for a decided task, because a policy
/// changes the number of events too.
fn compare_policy_program(size: Size) {
    let with_program = Size {
        has_policy_program: true,
        ..size
    };
    let mut runs = [size, with_program].map(Run::new);
    for _ in 0..TURNS {
        for run in &mut runs {
            run.advance(VOTES / TURNS);
        }
    }
    let [without, with] = runs.map(|run| report(run).for_task);
    let percent = (with * 100).div_ceil(without.max(1));
    let verdict = if percent <= POLICY_TARGET {
        "met"
    } else {
        "missed"
    };
    println!(
        "a task costs {with} ns with a policy program and {without} ns without: {percent} %, \
         at most {POLICY_TARGET} % {verdict}"
    );
}

/// Prints the costs of small and large deployments, without and with all defences.
pub(crate) fn run() {
    let small = Size {
        nodes: 1000,
        networks: 1000,
        jobs: 10,
        tasks: 1_000_000,
        liars_percent: 0,
        are_known: true,
        defences: Defences::default(),
        has_policy_program: false,
    };
    let large = Size {
        nodes: 100_000,
        networks: 50_000,
        ..small
    };
    measure_memory(Size { jobs: 1, ..large });
    for defences in [Defences::default(), Defences::FULL] {
        let (small, large) = (Size { defences, ..small }, Size { defences, ..large });
        let (few, many) = (measure(small).for_event, measure(large).for_event);
        println!(
            "100,000 nodes cost {} % of what 1,000 do",
            many * 100 / few.max(1)
        );
        let others = [
            Size {
                jobs: 1000,
                ..large
            },
            Size {
                liars_percent: 10,
                ..large
            },
            Size {
                networks: 5,
                ..large
            },
            Size {
                are_known: false,
                liars_percent: 10,
                ..large
            },
        ];
        for other in others {
            measure(other);
        }
        compare_policy_program(large);
    }
}
