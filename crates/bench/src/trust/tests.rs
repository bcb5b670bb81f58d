//! Small runs of the simulations, with at most 2,000 tasks each.

use super::{Attack, Deployment, Kind, Scheme, defence, ending, hostile, months, odds, visitors};

const TASKS: u32 = 2_000;

#[test]
fn without_defences_lies_win_as_often_and_tasks_run_as_often_as_the_formulas_say() {
    for (trust, liars) in [(3, 0.1), (5, 0.2), (7, 0.3)] {
        let odds = odds::measure(trust, liars, 1_000, TASKS, 1).unwrap();
        assert!(odds.standard_errors <= 3.0, "{odds:?}");
        assert!((odds.runs - odds.runs_expected).abs() < 0.1, "{odds:?}");
    }
}

#[test]
fn the_same_seed_gives_the_same_figures() {
    let measure = |seed| odds::measure(3, 0.2, 200, TASKS, seed).unwrap();
    assert_eq!(measure(1), measure(1));
    assert_ne!(measure(1), measure(2));
}

#[test]
fn one_liar_in_ten_wins_nothing_after_the_first_thousand_tasks_and_nobody_honest_is_banned() {
    let attack = Attack {
        kind: Kind::Lying,
        share: 0.1,
        deployment: Deployment::New,
    };
    let defended = defence::measure(attack, 100, TASKS, 1).unwrap();
    assert_eq!(
        (defended.wrong_later, defended.honest_banned),
        (0, 0),
        "{defended:?}"
    );
    let last = defended.banned.last();
    assert!(last.is_some_and(|(_, share)| *share > 0.5), "{defended:?}");
}

#[test]
fn a_node_that_answers_at_once_has_no_more_say_than_others_in_a_new_deployment() {
    for share in [0.1, 0.2] {
        let attack = Attack {
            kind: Kind::Copying,
            share,
            deployment: Deployment::New,
        };
        let defended = defence::measure(attack, 200, TASKS, 1).unwrap();
        let lies = (defended.wrong_later, defended.honest_banned);
        assert_eq!(lies, (0, 0), "{defended:?}");
    }
}

#[test]
fn half_of_all_nodes_from_five_networks_never_win_a_task_where_diversity_is_strict() {
    let attack = Attack {
        kind: Kind::Lying,
        share: 0.5,
        deployment: Deployment::Strict,
    };
    let defended = defence::measure(attack, 200, TASKS, 1).unwrap();
    let lies = (defended.wrong, defended.voided);
    assert_eq!((lies, defended.honest_banned), ((0, 0), 0), "{defended:?}");
}

#[test]
fn jobs_end_sooner_among_restless_volunteers_when_late_seats_get_a_second_run() {
    let [without, with] = [false, true].map(|tail| ending::measure(tail, TASKS, 1).unwrap());
    assert!(with.middle_s < without.middle_s, "{with:?} {without:?}");
}

#[test]
fn a_hostile_policy_gets_no_more_lies_into_another_job_and_nobody_honest_paused() {
    let size = hostile::Size {
        volunteers: 40,
        tasks: 80,
        rounds: 1,
        minutes: 2,
    };
    // Each measurement fails if its claim does not hold.
    let schemes = [Scheme::Farming, Scheme::Outvoting, Scheme::Occupying];
    let [farming, outvoting, _] = schemes.map(|scheme| hostile::measure(scheme, size, 1).unwrap());
    assert!(farming[0].proven > 0, "it works without: {farming:?}");
    let harmed = outvoting.iter().map(|row| row.paused + row.banned);
    assert_eq!(harmed.sum::<u32>(), 0, "{outvoting:?}");
}

#[test]
fn honest_volunteers_leave_no_wrong_result_in_a_hundred_versions() {
    let months = months::measure((Kind::Lying, 0.0), 60, TASKS, 1).unwrap();
    let wrong = (months.first, months.unchecked, months.checked);
    assert_eq!(wrong, (0, 0, 0), "{months:?}");
    assert!(months.audits > 0, "{months:?}");
}

#[test]
fn a_liar_who_returns_with_new_keys_confirms_its_lies_only_from_new_networks() {
    let measure =
        |percent, changes_networks| visitors::measure(percent, changes_networks, 2, 1).unwrap();
    assert_eq!(measure(0, false).complete, 2);
    assert_eq!(measure(60, false).wrong + measure(100, false).wrong, 0);
    assert_eq!(measure(100, true).wrong, 200);
}
