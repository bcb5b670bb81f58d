//! Charts of the results, with the theory as curves.

use super::plot::{Axis, Chart, Drawn, Point, Series};
use super::{Defended, Deployment, Ending, Figures, Odds};
use shared::vote::trust_odds;

/// Names of the files, and what they show.
pub(super) fn charts(figures: &Figures) -> Vec<(&'static str, Chart)> {
    let mut charts = Vec::new();
    if !figures.odds.is_empty() {
        charts.push(("trust-wrong.svg", wrong(&figures.odds)));
        charts.push(("trust-runs.svg", runs(&figures.odds)));
    }
    if !figures.defended.is_empty() {
        charts.push(("trust-defended.svg", defended(&figures.defended)));
        charts.push(("trust-banned.svg", banned(&figures.defended)));
    }
    if !figures.endings.is_empty() {
        charts.push(("trust-ending.svg", ending(&figures.endings)));
    }
    charts
}

const LEVELS: [u8; 3] = [3, 5, 7];

fn liars() -> Axis {
    let ticks = [0.01, 0.02, 0.05, 0.1, 0.2, 0.3];
    Axis {
        label: "share of the volunteers that lie",
        is_log: true,
        from: 0.009,
        to: 0.33,
        ticks: ticks.map(|share| (share, percent(share))).to_vec(),
    }
}

fn wrong_answers(lowest: i32) -> Axis {
    let name = |power: i32| match power {
        0 => "all".to_owned(),
        -6 => "1 in 1 million".to_owned(),
        -7 => "1 in 10 million".to_owned(),
        _ => format!("1 in {}", thousands(10_u32.pow(power.unsigned_abs()))),
    };
    Axis {
        label: "wrong answers among the accepted",
        is_log: true,
        from: 10_f64.powi(lowest),
        to: 1.0,
        ticks: (lowest..=0)
            .map(|power| (10_f64.powi(power), name(power)))
            .collect(),
    }
}

/// A share with its 95 % confidence interval. If nothing was counted, the point is the upper end of
/// that interval, which is 3 of `of`.
fn share(x: f64, count: u32, of: u32) -> Point {
    let (count, of) = (f64::from(count), f64::from(of));
    if count == 0.0 {
        return Point {
            is_bound: true,
            ..plain(x, 3.0 / of)
        };
    }
    let off = 1.96 * count.sqrt();
    Point {
        range: Some(((count - off).max(0.0) / of, (count + off) / of)),
        ..plain(x, count / of)
    }
}

fn curve(look: usize, name: String, formula: impl Fn(f64) -> f64) -> Series {
    let steps = (0..=40).map(|step| 0.01 * 30_f64.powf(f64::from(step) / 40.0));
    Series {
        name,
        look,
        drawn: Drawn::Theory,
        points: steps.map(|x| plain(x, formula(x))).collect(),
    }
}

const fn plain(x: f64, y: f64) -> Point {
    Point {
        x,
        y,
        range: None,
        is_bound: false,
    }
}

/// For each trust level, the formula as a curve and the measurements as points.
fn measured_and_formula(
    odds: &[Odds],
    formula: fn(u8, f64) -> f64,
    measured: fn(&Odds) -> Point,
) -> Vec<Series> {
    let mut series = Vec::new();
    for (look, trust) in LEVELS.into_iter().enumerate() {
        series.push(curve(look, String::new(), |liars| formula(trust, liars)));
        let points = odds.iter().filter(|odds| odds.trust == trust);
        series.push(Series {
            name: format!("{trust} volunteers a task"),
            look,
            drawn: Drawn::Points,
            points: points.map(measured).collect(),
        });
    }
    series
}

fn wrong(odds: &[Odds]) -> Chart {
    let series = measured_and_formula(odds, trust_odds::wrong, |odds| {
        share(odds.liars, odds.wrong, odds.tasks)
    });
    Chart {
        title: "No defence but the vote: measured, and by the formula (dashed)",
        x: liars(),
        y: wrong_answers(-7),
        series,
    }
}

fn defended(defended: &[Defended]) -> Chart {
    let mut series = vec![curve(4, "no defence (formula)".to_owned(), |liars| {
        trust_odds::wrong(3, liars)
    })];
    for (look, kind) in super::COMPARED.into_iter().enumerate() {
        let of_kind = defended
            .iter()
            .filter(|one| one.attack.kind == kind && is_new(one));
        let points = of_kind.map(|one| share(one.attack.share, one.wrong, one.tasks));
        series.push(Series {
            name: kind.words().to_owned(),
            look,
            drawn: Drawn::Line,
            points: points.collect(),
        });
    }
    Chart {
        title: "All defences, everybody new, 3 volunteers a task",
        x: liars(),
        y: wrong_answers(-6),
        series,
    }
}

fn is_new(defended: &Defended) -> bool {
    defended.attack.deployment == Deployment::New
}

fn runs(odds: &[Odds]) -> Chart {
    let series = measured_and_formula(odds, trust_odds::runs, |odds| plain(odds.liars, odds.runs));
    Chart {
        title: "How often a task runs: measured, and by the formula (dashed)",
        x: liars(),
        y: Axis {
            label: "runs for each task",
            is_log: false,
            from: 0.0,
            to: 7.0,
            ticks: (0..=7)
                .map(|runs| (f64::from(runs), runs.to_string()))
                .collect(),
        },
        series,
    }
}

fn banned(defended: &[Defended]) -> Chart {
    let at_a_tenth = defended
        .iter()
        .filter(|one| (one.attack.share - 0.1).abs() < 1e-9 && is_new(one));
    let series = at_a_tenth.enumerate().map(|(look, one)| Series {
        name: one.attack.kind.words().to_owned(),
        look,
        drawn: Drawn::Line,
        points: one
            .banned
            .iter()
            .map(|(after, share)| plain(f64::from(*after), *share))
            .collect(),
    });
    let most = defended
        .iter()
        .map(|one| f64::from(one.tasks))
        .fold(1_000.0, f64::max);
    let ticks = [10, 100, 1_000, 10_000, 100_000, 1_000_000].into_iter();
    let shown = ticks.filter(|tasks| f64::from(*tasks) <= most);
    Chart {
        title: "How soon one liar in ten is found",
        x: Axis {
            label: "tasks decided",
            is_log: true,
            from: 10.0,
            to: most,
            ticks: shown
                .map(|tasks| (f64::from(tasks), thousands(tasks)))
                .collect(),
        },
        y: Axis {
            label: "share of the attackers that are banned",
            is_log: false,
            from: 0.0,
            to: 1.0,
            ticks: (0..=4)
                .map(|part| 0.25 * f64::from(part))
                .map(|part| (part, percent(part)))
                .collect(),
        },
        series: series.collect(),
    }
}

fn ending(endings: &[Ending]) -> Chart {
    let series = endings.iter().enumerate().map(|(look, ending)| Series {
        name: if ending.tail {
            "late seats get a second run".to_owned()
        } else {
            "one run for each seat".to_owned()
        },
        look,
        drawn: Drawn::Line,
        // The last task has 1 left until it is decided.
        points: ending
            .left
            .iter()
            .map(|(left, after_s)| plain(*after_s, f64::from(left + 1)))
            .collect(),
    });
    let ends = endings
        .iter()
        .flat_map(|ending| &ending.left)
        .map(|(_, after_s)| *after_s);
    let minutes = ends.fold(0.0, f64::max) / 60.0;
    let step = (minutes / 8.0).ceil().max(1.0);
    let ticks = (0..=8).map(|tick| f64::from(tick) * step);
    Chart {
        title: "The end of a job among volunteers who come and go",
        x: Axis {
            label: "minutes since the job was posted",
            is_log: false,
            from: 0.0,
            to: step * 8.0 * 60.0,
            ticks: ticks
                .map(|minute| (minute * 60.0, minute.to_string()))
                .collect(),
        },
        y: Axis {
            label: "tasks left, on average",
            is_log: true,
            from: 1.0,
            to: 2_000.0,
            ticks: [1, 10, 100, 1_000]
                .map(|left| (f64::from(left), thousands(left)))
                .to_vec(),
        },
        series: series.collect(),
    }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", share * 100.0)
}

fn thousands(number: u32) -> String {
    match number {
        0..1_000 => number.to_string(),
        _ => format!("{},{:03}", number / 1_000, number % 1_000),
    }
}
