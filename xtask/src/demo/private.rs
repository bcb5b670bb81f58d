//! `cargo xtask demo --private`: five clinics add up their stays, and one of them cheats.

use super::interrupt::Interrupt;
use super::processes::Processes;
use super::server::Server;
use super::{Demo, START_LIMIT, free_port};
use crate::step::step;
use anyhow::{Context as _, Result, ensure};
use std::fs;
use std::process::Command;

const RULES: &str = r#"title = "Stays in our wards"
min_contributors = 3
max_rows = 10
column = [
  { name = "ward", choices = ["surgery", "children"] },
  { name = "stay", min = 0, max = 60, decimals = 1 },
]
"#;
/// The rows of each clinic.
const CLINICS: [&str; 5] = [
    "surgery,4.5\nchildren,2\nsurgery,11\n",
    "surgery,7\nsurgery,3.5\n",
    "surgery,1\n",
    "children,1.5\nchildren,6\nsurgery,9\n",
    "children,3\n",
];
/// Number of the clinic that cheats.
const CHEATER: usize = 3;
/// Lines of the saved total, worked out from the rows of the other clinics.
const EXPECTED: [&str; 4] = [
    "surgery,count,,,5,",
    "surgery,sum,stay,,35.0,",
    "children,count,,,4,",
    "children,sum,stay,,12.5,",
];

/// Fails unless the total is that of the honest clinics.
pub(super) fn run(demo: &Demo, processes: &mut Processes, interrupt: &Interrupt) -> Result<()> {
    step("start of the coordinator and the second aggregator", || {
        start(demo, processes, interrupt)
    })?;
    let (folder, printed) = (&demo.folder, demo.folder.join("printed.txt"));
    let mut sum = |code, party: &str, words: &str| {
        println!("\n{party}$ manyhands sum {words}");
        processes.run_to(code, interrupt, command(demo, party, words), &printed)
    };
    fs::write(folder.join("wards.toml"), RULES)?;
    print!("{}", sum(0, "owner", "create wards --rules wards.toml")?);
    let links = sum(0, "owner", "invite wards --count 5")?;
    sum(0, "owner", "ask wards --mean stay --by ward")?;
    for ((number, rows), link) in (1..).zip(CLINICS).zip(links.lines()) {
        let name = format!("clinic-{number}");
        fs::write(
            folder.join(format!("{name}.csv")),
            format!("ward,stay\n{rows}"),
        )?;
        fs::write(folder.join(format!("{name}.txt")), link)?;
        let (code, cheat) = if number == CHEATER {
            (1, " --cheat")
        } else {
            (0, "")
        };
        let words =
            format!("contribute wards --input {name}.csv --invitation {name}.txt --yes{cheat}");
        print!("{}", sum(code, &name, &words)?);
    }
    print!(
        "{}",
        sum(0, "owner", "total wards --wait --output total.csv")?
    );

    let total = fs::read_to_string(folder.join("total.csv"))?;
    ensure!(
        EXPECTED.iter().all(|line| total.contains(line)),
        "the total is not that of the honest clinics:\n{total}"
    );
    println!(
        "\nClinic {CHEATER} sent a number that is out of bounds, and the aggregators refused its report."
    );
    println!("The total is that of the other four.");
    println!("Here both aggregators run on one machine. In real use, two parties must run them.");
    Ok(())
}

/// A `sum` command of a party with a key of its own.
fn command(demo: &Demo, party: &str, words: &str) -> Command {
    let mut command = demo.manyhands(&["sum"]);
    command.args(words.split(' ')).current_dir(&demo.folder);
    command.args(["--url", &demo.server.url(), "--data", party]);
    command
}

fn start(demo: &Demo, processes: &mut Processes, interrupt: &Interrupt) -> Result<()> {
    let (helper, folder) = (Server::new(free_port()?), &demo.folder);
    let storage = |flags: &[&str]| {
        let mut storage = demo.manyhands(&["storage", "--data"]);
        storage.arg(folder.join("helper")).args(flags);
        storage
    };
    let flags = [
        "--name",
        "helper",
        "--aggregator",
        "--listen",
        &helper.address(),
    ];
    processes.start("helper", storage(&flags), folder)?;
    let mut serve = demo.manyhands(&["serve", "--listen", &demo.server.address()]);
    serve
        .args(["--storage", &helper.url(), "--data"])
        .arg(folder.join("coordinator"));
    processes.start("coordinator", serve, folder)?;

    let policy = || {
        let log = fs::read_to_string(folder.join("coordinator.log")).ok()?;
        let (_, after) = log.split_once("the ledger's policy policy=")?;
        after.get(..64).map(str::to_owned)
    };
    processes.wait_until(interrupt, START_LIMIT, "the ledger's policy", || {
        policy().is_some()
    })?;
    let approve = storage(&["--accept-policy", &policy().context("the log is gone")?]);
    processes.run(interrupt, approve, &folder.join("approval.txt"))?;
    processes.wait_until(interrupt, START_LIMIT, "the second aggregator", || {
        let helpers = demo.server.json("/api/v1/helpers");
        helpers.is_ok_and(|helpers| helpers.pointer("/items/0").is_some())
    })
}
