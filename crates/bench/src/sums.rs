//! Benchmark of private sums: what a report costs its contributor, natively and in Chromium, and
//! what it costs each aggregator, beside `prio` alone.
//!
//! The question is a histogram. With at most 255 rows, each of its numbers has 8 bits.

mod bare;

use crate::job;
use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use ::tests::between::{Deed, before};
use ::tests::browser::Browser;
use anyhow::{Result, bail, ensure};
use bare::Bare;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use private_sums::encryption::HpkeSecret;
use private_sums::vdaf::MAX_BITS;
use private_sums::{Plan, PrivateSum, Step};
use serde::Serialize;
use shared::api::sums::ReportState;
use shared::ids::DAY_MS;
use shared::sum::form::{Asked, Column, Form, Histogram, Range, Statistics, Values};
use shared::sum::{Epsilon, Invitation, Rules};
use std::fmt::{self, Display, Formatter};
use std::path::Path;
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};
use submitter::connection::ApiClient;

const NUMBERS: usize = 1000;
/// Numbers of the largest report. The proof of the bound takes the bits of one more.
const MOST_NUMBERS: usize = MAX_BITS / 8 - 1;
const MAX_ROWS: u8 = 255;
const FILE: &str = "value\n7\n";
/// Contributors that send at the same time.
const AT_ONCE: usize = 64;
const COLLECTOR_SEED: [u8; 32] = [1; 32];

/// What to measure.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(crate) struct Options {
    /// Contributors of the question
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(100..))]
    contributors: u32,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    contributors: u32,
    usual: Report,
    largest: Report,
    reports_per_second: f64,
    leader: Aggregator,
    helper: Aggregator,
}

#[derive(Debug, Serialize)]
struct Report {
    numbers: usize,
    bare: Bare,
    /// Time from the click that agrees until the report has arrived, ms.
    chromium_ms: f64,
}

#[derive(Debug, Serialize)]
struct Aggregator {
    /// CPU time of its process for each report, ms.
    cpu_ms: f64,
    /// Its most memory until a tenth of the reports and until the last one, MiB.
    peak_mib: [f64; 2],
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for Report {
            numbers,
            bare,
            chromium_ms,
        } in [&self.usual, &self.largest]
        {
            writeln!(f, "a report of {numbers} numbers of 8 bits")?;
            let rows = [
                row("size", bare.kilobytes, "kB"),
                row("prio natively, contributor", bare.contributor_ms, "ms"),
                row("prio natively, leader", bare.leader_ms, "ms"),
                row("prio natively, helper", bare.helper_ms, "ms"),
                row("in Chromium, until it has arrived", *chromium_ms, "ms"),
            ];
            write_rows(f, &rows)?;
        }
        writeln!(f, "{} contributors of {NUMBERS} numbers", self.contributors)?;
        writeln!(f, "{}", row("reports", self.reports_per_second, "/s"))?;
        let bare = &self.usual.bare;
        for (name, aggregator, bare_ms) in [
            ("leader", &self.leader, bare.leader_ms),
            ("helper", &self.helper, bare.helper_ms),
        ] {
            let [tenth, all] = aggregator.peak_mib;
            writeln!(f, "the {name}")?;
            let rows = [
                row("CPU for a report", aggregator.cpu_ms, "ms"),
                row(
                    "the same against prio alone",
                    aggregator.cpu_ms / bare_ms,
                    "",
                ),
                row("most memory until a tenth of them", tenth, "MiB"),
                row("most memory until the last one", all, "MiB"),
            ];
            write_rows(f, &rows)?;
        }
        Ok(())
    }
}

pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let (folder, contributors) = (empty_folder("bench-sums")?, options.contributors);
    let helper = Server::aggregate(&folder.join("helper")).await?;
    let flags = [format!("--storage=http://{}", helper.address())];
    let leader = Server::serve(&folder.join("leader"), &flags).await?;
    storage_node::approve(&folder.join("helper"), leader.policy()?.parse()?)?;
    let client = job::client(&leader, &folder).await?;
    let offered = async {
        while client.helpers().await?.is_empty() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        anyhow::Ok(())
    };
    tokio::time::timeout(Duration::from_mins(1), offered).await??;

    let (sum, invitations) = ask(&client, "measured", NUMBERS, contributors).await?;
    let (first, rest) = invitations.split_at(invitations.len() / 10);
    let (began, before) = (Instant::now(), [leader.cpu()?, helper.cpu()?]);
    let mut bare = contribute(&client, &sum, first).await?;
    let tenth = [leader.peak_bytes()?, helper.peak_bytes()?];
    bare.extend(contribute(&client, &sum, rest).await?);
    let reports_per_second = f64::from(contributors) / began.elapsed().as_secs_f64();
    let cost = |server: &Server, before: Duration, tenth: u64| {
        let mib = |bytes: u64| u32::try_from(bytes >> 10).map_or(f64::INFINITY, f64::from) / 1024.0;
        anyhow::Ok(Aggregator {
            cpu_ms: server.cpu()?.saturating_sub(before).as_secs_f64() * 1e3
                / f64::from(contributors),
            peak_mib: [mib(tenth), mib(server.peak_bytes()?)],
        })
    };
    let costs = (
        cost(&leader, before[0], tenth[0])?,
        cost(&helper, before[1], tenth[1])?,
    );
    check_total(&client, &sum, contributors).await?;

    let largest = (0..5)
        .map(|_| Bare::measure(MOST_NUMBERS))
        .collect::<Result<Vec<_>>>()?;
    let report = async |numbers, bare: &[Bare]| {
        let chromium_ms = in_chromium(&client, &leader, numbers, &folder).await?;
        anyhow::Ok(Report {
            numbers,
            bare: Bare::median(bare),
            chromium_ms,
        })
    };
    Ok(Figures {
        contributors,
        usual: report(NUMBERS, &bare).await?,
        largest: report(MOST_NUMBERS, &largest).await?,
        reports_per_second,
        leader: costs.0,
        helper: costs.1,
    })
}

/// Creates a study, invites its contributors, and asks for a histogram of so many bins.
async fn ask(
    client: &ApiClient,
    name: &str,
    numbers: usize,
    contributors: u32,
) -> Result<(PrivateSum, Vec<Invitation>)> {
    let bins = u32::try_from(numbers)?;
    let range = Range {
        min: 1.0,
        max: bins.into(),
        decimals: 0,
    };
    let column = Column {
        name: "value".to_owned(),
        values: Values::Numbers(range),
        optional: false,
    };
    let rules = Rules {
        name: name.to_owned(),
        title: String::new(),
        helper: None,
        is_open: false,
        min_contributors: 2,
        interval_s: 0,
        epsilon: Epsilon(0),
        budget: Epsilon(0),
        collectors: Vec::new(),
        has_statistics: true,
        form: Form {
            max_rows: MAX_ROWS.into(),
            columns: vec![column],
            ..Form::default()
        },
    };
    let study = client.create_study(rules).await?.rules;
    let invitations = client.invite(&study, contributors).await?;
    let histograms = vec![Histogram {
        column: "value".to_owned(),
        bins: Some(bins),
    }];
    let plan = Plan::new(
        &study,
        Asked::Statistics(Statistics {
            histograms,
            ..Statistics::default()
        }),
    )?;
    ensure!(
        plan.estimate(contributors).len() == numbers,
        "the question has another size"
    );
    let key = HpkeSecret::derive(&COLLECTOR_SEED).public();
    let view = client
        .ask(&study, &plan, String::new(), DAY_MS, key)
        .await?;
    Ok((client.private_sum(&study, &view)?, invitations))
}

/// Each contributor sends its report, and asks until it counts. Returns some times of `prio` alone,
/// which are taken in between, on a machine that is as busy.
async fn contribute(
    client: &ApiClient,
    sum: &PrivateSum,
    invitations: &[Invitation],
) -> Result<Vec<Bare>> {
    let Step::Measured(measurement) = sum.plan.read(FILE.into())? else {
        bail!("the question has a function");
    };
    let sending = stream::iter(invitations.iter().enumerate()).map(async |(number, invitation)| {
        let contributor = client.as_contributor(Some(invitation));
        let report = contributor.make_report(sum, &measurement)?;
        let state = contributor.send_report(sum.open.id(), &report).await?;
        ensure!(state == ReportState::Counted, "a report is {state:?}");
        number
            .is_multiple_of(50)
            .then(|| Bare::measure(NUMBERS))
            .transpose()
    });
    let bare: Vec<_> = sending.buffer_unordered(AT_ONCE).try_collect().await?;
    Ok(bare.into_iter().flatten().collect())
}

async fn check_total(client: &ApiClient, sum: &PrivateSum, contributors: u32) -> Result<()> {
    let total = client.close_question(sum.open.id(), false).await?.total;
    let secret = HpkeSecret::derive(&COLLECTOR_SEED);
    let (figures, _) = client
        .total(sum, &total.unwrap_or_default(), &secret)
        .await?;
    let counts: Vec<_> = figures
        .iter()
        .map(|figure| &figure.value)
        .filter(|value| *value != "0")
        .collect();
    ensure!(
        counts == [&contributors.to_string()],
        "the total has {counts:?}"
    );
    Ok(())
}

/// The first report of a new browser.
async fn in_chromium(
    client: &ApiClient,
    leader: &Server,
    numbers: usize,
    folder: &Path,
) -> Result<f64> {
    let name = format!("of-{numbers}");
    let (_, invitations) = ask(client, &name, numbers, 1).await?;
    let (arrive, arrived) = channel();
    let url = before(leader.address(), move |asked| {
        if asked.starts_with("PUT ") {
            let _ = arrive.send(Instant::now());
        }
        Deed::Honest
    });
    let (browser, file) = (Browser::start(), folder.join("data.csv"));
    std::fs::write(&file, FILE)?;
    for invitation in invitations {
        browser.open(&invitation.link(&url, &name));
    }
    browser.click(".many-bins input");
    browser.upload(".contribute input[type=file]", &file);
    browser.until("the numbers are shown", |browser| browser.text(".preview"));
    let began = Instant::now();
    browser.click(".agree");
    browser.until_text(".own-report", "Your answer counts");
    Ok(arrived.try_recv()?.duration_since(began).as_secs_f64() * 1e3)
}
