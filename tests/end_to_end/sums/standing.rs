//! A machine answers by a standing rule.

use super::{SCORES, create, sum, with_helper};

#[test]
fn a_machine_answers_what_its_rule_allows_once_its_file_is_right() {
    let (cluster, _nodes) = with_helper(&[]);
    cluster
        .user
        .file("own.js", "const mapRow = () => ({ n: 1 });");
    let function = "function = [{ file = 'own.js', numbers = ['n'], min = 0, max = 10 }]";
    let [machine] = create(
        &cluster,
        "scores",
        &format!("epsilon = 1\nbudget = 9\n{function}\n{SCORES}"),
    );
    for asked in ["--function own", "--count", "--sum score"] {
        let _ = sum(&cluster, &format!("ask scores {asked}")).ended(0);
    }
    machine.user.file("data.csv", "score\nmany\n");
    // Each start remembers what the earlier ones have answered.
    let follow = |rule: &str| {
        let args = format!("--standing {rule}");
        let args: Vec<&str> = args.split(' ').collect();
        machine.user.start(&machine.args(&args), "standing.log")
    };
    let until_told = |words: &str| {
        cluster.until(words, |_| {
            let log = std::fs::read_to_string(machine.user.home().join("standing.log"));
            log.unwrap().contains(words).then_some(())
        });
    };
    let running = follow("--budget 1.5");
    until_told("--program forbids it");
    until_told("line 2, column \"score\"");
    machine.user.file("next.csv", "score\n5\n");
    std::fs::rename(
        machine.user.home().join("next.csv"),
        machine.user.home().join("data.csv"),
    )
    .unwrap();
    until_told("--budget forbids it");
    drop(running);
    let _running = follow("--every 1d");
    until_told("--every forbids it");

    let shown = sum(&cluster, "show scores").ended(0).json();
    let counted = [0, 1, 2].map(|at| shown["questions"][at]["counted"].as_u64().unwrap());
    assert_eq!((counted[0] + counted[1], counted[2]), (1, 0));
}
