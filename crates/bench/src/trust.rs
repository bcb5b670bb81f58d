//! Simulation of hostile volunteers (TRUST.md section 6): how many wrong answers the vote and the
//! other defences let through.
//!
//! The scheduler is the real one. It runs in virtual time, with simulated volunteers, referee and
//! store. Every decision is checked by the rules of the ledger. The same seed gives the same
//! figures.

mod charts;
mod clock;
mod conspiracy;
mod course;
mod defence;
mod doubts;
mod ending;
mod hostile;
mod kind;
mod ledger;
mod months;
mod odds;
mod plot;
mod population;
mod shown;
mod simulation;
mod strategies;
#[cfg(test)]
mod tests;
mod visitors;
mod volunteer;
mod vote;

use conspiracy::Scheme;
use defence::{Attack, Defended, Deployment};
use ending::Ending;
use hostile::Hostile;
use kind::Kind;
use months::Months;
use odds::Odds;
use strategies::Damage;
use visitors::Visited;

use anyhow::{Context as _, Result, ensure};
use clap::builder::PossibleValuesParser;
use serde::Serialize;
use std::path::Path;

/// What to measure.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Tasks for each figure
    #[arg(long, default_value_t = 100_000)]
    tasks: u32,
    /// Volunteers in the measurements without defences
    #[arg(long, default_value_t = 10_000)]
    crowd: u32,
    /// Volunteers in the measurements of attacks
    #[arg(long, default_value_t = 1_000)]
    volunteers: u32,
    /// Seed: the same one gives the same figures
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Measure only this
    #[arg(long)]
    only: Option<Part>,
    /// Of the strategies, measure only this one; can be repeated
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(strategies::names()))]
    strategy: Vec<String>,
    /// Measure the strategies only in jobs of this size
    #[arg(long)]
    size: Option<JobSize>,
    /// Jobs for each figure about a strategy [default: 3 large and 100 small ones]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    jobs: Option<u32>,
    /// Draw the plots of docs/trust.md again
    #[arg(long)]
    plots: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum JobSize {
    /// As many tasks as --tasks says.
    Large,
    /// 100 tasks.
    Small,
}

/// What can be measured alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Part {
    /// Wrong answers and runs without any defence.
    Odds,
    /// Attacks on a scheduler with all defences.
    Defended,
    /// When jobs end.
    Endings,
    /// Lies among results that are used again for months.
    Months,
    /// A submitter with accomplices and hostile selection policies.
    Policies,
    /// Liars who plan ahead, in large and small jobs.
    Strategies,
    /// Visitors who never overlap, and a liar who returns with new keys.
    Visitors,
}

/// What was measured.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Tasks for each figure.
    pub(crate) tasks: u32,
    /// Volunteers in the measurements without defences.
    pub(crate) crowd: u32,
    /// Volunteers in the measurements of attacks.
    pub(crate) volunteers: u32,
    /// The seed.
    pub(crate) seed: u64,
    /// Wrong answers and runs without any defence.
    pub(crate) odds: Vec<Odds>,
    /// Wrong answers, runs and bans with all defences, for each attack.
    pub(crate) defended: Vec<Defended>,
    /// When jobs end, without and with second runs of late seats.
    pub(crate) endings: Vec<Ending>,
    /// Lies that are left after many versions of the same data, for each attack.
    pub(crate) months: Vec<Months>,
    /// Harm that a submitter with accomplices does, without and with a policy program.
    pub(crate) policies: Vec<Hostile>,
    /// What liars who plan ahead achieve, in large and small jobs.
    pub(crate) strategies: Vec<Damage>,
    /// What a liar achieves among visitors who never overlap.
    pub(crate) visitors: Vec<Visited>,
}

/// Shares of liars, as in the table of TRUST.md.
const LIARS: [f64; 5] = [0.01, 0.05, 0.1, 0.2, 0.3];

/// Attackers whose shares of wrong answers are compared.
const COMPARED: [Kind; 4] = [
    Kind::Lying,
    Kind::LyingAtTimes,
    Kind::Traitor,
    Kind::Copying,
];

/// Attackers whose lies are followed for months, and their shares.
const FOLLOWED: [Kind; 2] = [Kind::Lying, Kind::Traitor];
const FOLLOWED_SHARES: [f64; 3] = [0.1, 0.2, 0.3];

/// Rounds that share the tasks of the honest job beside a hostile policy.
const ROUNDS: u32 = 5;
/// Longest time of such a round. A simulation fails after an hour without a decision.
const ROUND_MINUTES: u64 = 45;

/// Jobs for each figure about a strategy.
const LARGE_JOBS: u32 = 3;
const SMALL_JOBS: u32 = 100;
const SMALL_JOB_TASKS: u32 = 100;

/// Makes all measurements, and draws the plots if asked to.
pub(crate) fn run(options: &Options) -> Result<Figures> {
    let figures = measure(options, |next| eprintln!("{next}"))?;
    if options.plots {
        draw(&figures, &::tests::workspace().join("docs/pictures"))?;
    }
    Ok(figures)
}

/// Makes all measurements. `said` gets the name of each before it begins.
fn measure(options: &Options, said: impl Fn(&str)) -> Result<Figures> {
    let Options {
        tasks,
        crowd,
        volunteers,
        seed,
        ..
    } = *options;
    let is_wanted = |part| options.only.is_none_or(|only| only == part);
    ensure!(
        is_wanted(Part::Strategies)
            || (options.strategy.is_empty() && options.size.is_none() && options.jobs.is_none()),
        "--strategy, --size and --jobs apply to the strategies, which --only leaves out"
    );
    let mut figures = Figures {
        tasks,
        crowd,
        volunteers,
        seed,
        ..Figures::default()
    };
    if is_wanted(Part::Odds) {
        for (trust, liars) in [3, 5, 7]
            .into_iter()
            .flat_map(|trust| LIARS.map(|liars| (trust, liars)))
        {
            said(&format!("no defence, trust {trust}, {liars} lie"));
            let odds = odds::measure(trust, liars, crowd, tasks, seed)?;
            figures.odds.push(odds);
        }
    }
    if is_wanted(Part::Defended) {
        for attack in attacks() {
            said(&format!("all defences, {attack:?}"));
            let defended = defence::measure(attack, volunteers, tasks, seed)?;
            figures.defended.push(defended);
        }
    }
    if is_wanted(Part::Endings) {
        for tail in [false, true] {
            said(&format!("the end of jobs, second runs {tail}"));
            figures.endings.push(ending::measure(tail, tasks, seed)?);
        }
    }
    if is_wanted(Part::Months) {
        for attack in FOLLOWED
            .into_iter()
            .flat_map(|kind| FOLLOWED_SHARES.map(|share| (kind, share)))
        {
            said(&format!("results that are used for months, {attack:?}"));
            let months = months::measure(attack, volunteers, tasks, seed)?;
            figures.months.push(months);
        }
    }
    if is_wanted(Part::Policies) {
        let size = hostile::Size {
            volunteers,
            tasks: tasks.div_ceil(ROUNDS),
            rounds: ROUNDS,
            minutes: ROUND_MINUTES,
        };
        for scheme in [Scheme::Farming, Scheme::Outvoting, Scheme::Occupying] {
            said(&format!("hostile policies, {scheme:?}"));
            let rows = hostile::measure(scheme, size, seed)?;
            figures.policies.extend(rows);
        }
    }
    if is_wanted(Part::Visitors) {
        said("visitors who never overlap");
        for changes_networks in [false, true] {
            for percent in [10, 30, 60, 100] {
                figures.visitors.push(visitors::measure(
                    percent,
                    changes_networks,
                    SMALL_JOBS,
                    seed,
                )?);
            }
        }
    }
    if is_wanted(Part::Strategies) {
        figures.strategies = measure_strategies(options, said)?;
    }
    Ok(figures)
}

fn measure_strategies(options: &Options, said: impl Fn(&str)) -> Result<Vec<Damage>> {
    let names = &options.strategy;
    let mut rows = Vec::new();
    for (size, tasks, jobs) in [
        (JobSize::Large, options.tasks, LARGE_JOBS),
        (JobSize::Small, SMALL_JOB_TASKS, SMALL_JOBS),
    ] {
        if options.size.is_some_and(|only| only != size) {
            continue;
        }
        let size = strategies::Size {
            volunteers: options.volunteers,
            tasks,
            jobs: options.jobs.unwrap_or(jobs),
        };
        for (strategy, share) in strategies::all() {
            if names.is_empty() || names.iter().any(|name| name == strategy.name) {
                said(&format!("{tasks} tasks, {share} lie: {}", strategy.name));
                rows.push(strategies::measure(strategy, share, size, options.seed)?);
            }
        }
    }
    Ok(rows)
}

/// Attacks to simulate: those in the plots with every share of attackers, the others with one
/// attacker in ten, and half of all volunteers for attacks in bulk.
fn attacks() -> impl Iterator<Item = Attack> {
    let attack = |kind, share, deployment| Attack {
        kind,
        share,
        deployment,
    };
    let compared = COMPARED.into_iter();
    let at_every_share =
        compared.flat_map(move |kind| LIARS.map(|share| attack(kind, share, Deployment::New)));
    let all = [
        Kind::Lying,
        Kind::LyingAtTimes,
        Kind::Traitor,
        Kind::Lazy,
        Kind::Copying,
    ];
    let lazy = attack(Kind::Lazy, 0.1, Deployment::New);
    let known = all.map(|kind| attack(kind, 0.1, Deployment::Known));
    let in_bulk = attack(Kind::Lying, 0.5, Deployment::Strict);
    at_every_share.chain([lazy]).chain(known).chain([in_bulk])
}

/// Draws the plots into a folder.
fn draw(figures: &Figures, folder: &Path) -> Result<()> {
    for (name, chart) in charts::charts(figures) {
        let file = folder.join(name);
        std::fs::write(&file, chart.svg())
            .with_context(|| format!("cannot write {}", file.display()))?;
    }
    Ok(())
}
