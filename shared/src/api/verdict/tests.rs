use super::*;

fn verdict(change: impl FnOnce(&mut Evidence)) -> Verdict {
    let mut evidence = Evidence {
        results: 10,
        ..Evidence::default()
    };
    change(&mut evidence);
    Verdict::of(evidence)
}

fn input(state: InputState) -> InputEvidence {
    InputEvidence { state, step: None }
}

type Finding = (Reason, Level, fn(&mut Evidence));

/// Each reason with evidence for it alone, gravest first.
const FINDINGS: [Finding; 11] = [
    (Reason::Differs, Level::Wrong, |it| it.differing = 1),
    (Reason::Miscompiled, Level::Wrong, |it| {
        it.is_miscompiled = true;
    }),
    (Reason::OnlyLiars, Level::Wrong, |it| it.only_liars = 1),
    (Reason::Disproved, Level::Wrong, |it| it.disproved = 1),
    (Reason::Void, Level::Wrong, |it| it.void = 1),
    (Reason::InputCorrected, Level::Wrong, |it| {
        it.input = Some(input(InputState::Corrected));
    }),
    (Reason::InputWrong, Level::Wrong, |it| {
        it.input = Some(input(InputState::Wrong));
    }),
    (Reason::Contested, Level::InDoubt, |it| it.in_doubt = 1),
    (Reason::Searching, Level::InDoubt, |it| {
        it.check = Some(Check::Search);
    }),
    (Reason::Round, Level::InDoubt, |it| {
        it.check = Some(Check::Round);
    }),
    (Reason::InputInDoubt, Level::InDoubt, |it| {
        it.input = Some(input(InputState::InDoubt));
    }),
];

#[test]
fn the_gravest_reason_decides_whatever_the_reader_has_computed() {
    for (at, (reason, level, add)) in FINDINGS.into_iter().enumerate() {
        for (_, _, add_lesser) in &FINDINGS[at..] {
            let found = verdict(|evidence| {
                evidence.recomputed = 5;
                evidence.computed_here = 10;
                add_lesser(evidence);
                add(evidence);
            });
            assert_eq!((found.reason, found.level), (Some(reason), level));
        }
    }
}

#[test]
fn a_sound_result_says_what_was_recomputed_and_replaced() {
    assert_eq!(
        verdict(|it| it.input = Some(input(InputState::Sound))).message,
        "Agreed by volunteers. Nothing was recomputed here."
    );
    let repaired = verdict(|it| (it.recomputed, it.replaced) = (1, 4));
    assert_eq!(
        repaired.message,
        "Agreed by volunteers and sampled here. 4 wrong results were replaced."
    );
    assert_eq!(verdict(|it| it.computed_here = 9).level, Level::Agreed);
    assert_eq!(
        verdict(|it| it.computed_here = 10).message,
        "Computed here. 10 tasks were computed here, without a vote."
    );
}

#[test]
fn a_partial_result_is_only_in_doubt_while_a_void_result_is_missing() {
    let partial = verdict(|it| (it.void, it.is_partial) = (1, true));
    assert_eq!(partial.level, Level::InDoubt);
    let with_wrong_input = verdict(|it| {
        (it.void, it.is_partial) = (1, true);
        it.input = Some(input(InputState::Wrong));
    });
    assert_eq!(with_wrong_input.level, Level::Wrong);
}

#[test]
fn any_doubt_keeps_a_result_back_except_that_a_partial_one_lacks_void_results() {
    let partial = |check| verdict(|it| (it.void, it.is_partial, it.check) = (1, true, check));

    assert!(!verdict(|_| ()).may_be_wrong());
    assert!(!partial(None).may_be_wrong());
    assert!(partial(Some(Check::Round)).may_be_wrong());
    assert!(verdict(|it| it.void = 1).may_be_wrong());
    assert!(verdict(|it| it.in_doubt = 1).may_be_wrong());
}

#[test]
fn an_owners_word_only_casts_doubt_for_other_owners() {
    let own = verdict(|it| (it.in_doubt, it.disproved) = (3, 1));
    assert_eq!(own.level, Level::Wrong);
    let others = Verdict::of(own.evidence.for_other_owners());
    assert_eq!(others.level, Level::InDoubt);
}

#[test]
fn the_remedy_depends_on_what_prevents_a_repair() {
    for (obstacle, expected) in [
        (None, Remedy::Wait),
        (Some(Obstacle::NoVolunteers), Remedy::Wait),
        (Some(Obstacle::RefereeOff), Remedy::Rerun),
        (Some(Obstacle::InputsDeleted), Remedy::PostAgain),
    ] {
        let found = verdict(|it| (it.in_doubt, it.obstacle) = (1, obstacle));
        assert_eq!(found.remedy, Some(expected));
    }
}
