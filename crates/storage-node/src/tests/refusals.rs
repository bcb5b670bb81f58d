//! Refused blocks: each refusal names the broken rule.

use super::world::{World, cert, chain, job, later, open, prog, proof_of, settings};
use crate::wire::{AppendAnswer, LeafList};
use platform::clock::Clock;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, UnixMs};
use shared::ledger::entry::header::Header;
use shared::ledger::fixture::{self, BEGAN, broken};

/// Position of the refused entry, and the rule's name.
fn refused(appended: AppendAnswer) -> (u32, String) {
    let AppendAnswer::Broken { entry, rule } = appended else {
        panic!("{appended:?}");
    };
    let name = rule
        .strip_prefix("rule ")
        .and_then(|rest| rest.split_once(':'));
    let (name, _) = name.unwrap_or_else(|| panic!("{rule}"));
    (entry, name.to_owned())
}

async fn with_header(world: &World, change: impl FnOnce(&mut Header)) -> AppendAnswer {
    let made = world.make_with(1, &[cert(0)], change);
    world.append(0, 1, &made).await
}

#[tokio::test]
async fn a_header_that_does_not_continue_the_log_is_told_where_the_log_ends() {
    let world = World::with_job(1).await;
    let place = world.first().identity().place;
    let wrong = [
        with_header(&world, |header| header.height += 1).await,
        with_header(&world, |header| header.prev_header_hash = Digest::of(b"x")).await,
        with_header(&world, |header| header.first_index += 1).await,
    ];
    for (appended, name) in wrong
        .into_iter()
        .zip(["height", "prev_header_hash", "first_index"])
    {
        let AppendAnswer::NotNext { place: found, rule } = appended else {
            panic!("{appended:?}");
        };
        assert_eq!(found, place);
        assert!(rule.starts_with(&format!("rule {name}:")), "{rule}");
    }
}

/// The ledger of the fixture's book, with these blocks after that of the job.
async fn world_with(blocks: &[Vec<Vec<u8>>], leaf_lists: &[(Digest, Vec<u8>)]) -> World {
    let mut world = World::of_helper().await;
    world.blobs = vec![b"original".to_vec(), b"manifest".to_vec(), vec![0]];
    // Manifests of the fixture's selection policies.
    world.blobs.extend([b"careful".to_vec(), b"hasty".to_vec()]);
    for (input_root, list) in leaf_lists {
        world.blobs.push(list.clone());
        world.leaf_lists.push(LeafList {
            input_root: *input_root,
            sha256: Digest::of(list),
        });
    }
    let first = [fixture::prog_entry(&prog()), fixture::job_entry(&job())];
    world.add(1, &first).await;
    for entries in blocks {
        world.add(1, entries).await;
    }
    world
}

#[tokio::test]
async fn each_rule_that_a_block_breaks_is_named() {
    let honest = world_with(&[], &[]).await;
    for broken in broken::all() {
        let own;
        let world = if broken.before.is_empty() && broken.leaf_lists.is_empty() {
            &honest
        } else {
            own = world_with(&broken.before, &broken.leaf_lists).await;
            &own
        };
        let mut made = world.make(1, &broken.entries);
        let header = Header::decode_signed(chain(), &made.header);
        made.header = broken.sign(header.expect("the world signs its headers"));
        let rule = match world.append(0, 1, &made).await {
            AppendAnswer::Broken { rule, .. } | AppendAnswer::NotNext { rule, .. } => rule,
            other => panic!("{}: {other:?}", broken.how),
        };
        let name = format!("rule {}: ", broken.rule);
        assert!(rule.starts_with(&name), "{}: {rule}", broken.how);
    }
    // A refused block leaves nothing behind.
    let made = honest.make(1, &[cert(0)]);
    let appended = honest.append(0, 1, &made).await;
    assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
}

#[tokio::test]
async fn a_header_of_a_later_epoch_than_the_ballot_is_refused() {
    let world = World::with_job(1).await;
    let appended = with_header(&world, |header| header.epoch = 2).await;
    assert_eq!(refused(appended), (1, "epoch".to_owned()));
}

#[tokio::test]
async fn a_block_from_the_future_waits_and_one_from_the_past_does_not() {
    let world = World::with_job(1).await;
    let now = world.clock.now();
    let appended = with_header(&world, |header| header.time_ms = now.plus(120_001)).await;
    let header_ms = now.0 + 120_001;
    assert_eq!(
        appended,
        AppendAnswer::ClockAhead {
            header_ms,
            node_ms: now.0
        }
    );
    let appended = with_header(&world, |header| header.time_ms = now.plus(120_000)).await;
    assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
    let world = World::with_job(1).await;
    let made = world.make(1, &[cert(0)]);
    world.clock.advance(1_000_000);
    assert!(world.clock.now() > later(1_000_000));
    let appended = world.append(0, 1, &made).await;
    assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
}

#[tokio::test]
async fn a_node_whose_clock_is_slow_takes_what_the_others_have_committed() {
    let mut world = World::with_job(3).await;
    world.nodes[2].close().await;
    world.nodes.pop();
    let slow = Clock::manual(UnixMs(BEGAN.0 - 200_000));
    world
        .nodes
        .push(open(settings(&world.folder, 3), &slow).await);
    let made = world.make(1, &[cert(0)]);
    let acks = world.acks(&[0, 1], 1, &made).await;
    let refused = world.append(2, 1, &made).await;
    assert!(
        matches!(refused, AppendAnswer::ClockAhead { .. }),
        "{refused:?}"
    );
    let mut missed = world.message(1, &made);
    missed.committed = Some(proof_of(&made, acks));
    let taken = world.nodes[2].append(missed.into()).await.unwrap();
    assert!(matches!(taken, AppendAnswer::Ack(_)), "{taken:?}");
}

#[tokio::test]
async fn a_clock_that_is_set_back_does_not_stop_the_ledger() {
    let world = World::with_job(1).await;
    world.clock.jump(-3_600_000);
    let appended = with_header(&world, |header| header.time_ms = header.time_ms.plus(1)).await;
    assert!(
        matches!(appended, AppendAnswer::ClockAhead { .. }),
        "{appended:?}"
    );
    let appended = with_header(&world, |_| {}).await;
    assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
}

#[tokio::test]
async fn what_the_rules_need_is_found_again_after_a_restart() {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0), cert(1)]).await;
    world.restart(0).await;
    let made = world.make(1, &[cert(2), cert(1)]);
    let appended = world.append(0, 1, &made).await;
    assert_eq!(refused(appended), (1, "task_once".to_owned()));
    let done = fixture::done_of(
        fixture::id_of(&job()),
        3,
        0,
        shared::ledger::entry::done::DoneReason::Complete,
    );
    world.add(1, &[cert(2), done.encode(chain())]).await;
    let again = world.make(1, &[fixture::job_entry(&job())]);
    let appended = world.append(0, 1, &again).await;
    assert_eq!(refused(appended), (0, "job_once".to_owned()));
    let again = world.make(1, &[done.encode(chain())]);
    let appended = world.append(0, 1, &again).await;
    assert_eq!(refused(appended), (0, "done_once".to_owned()));
}

#[tokio::test]
async fn more_entries_than_a_block_has_are_refused_before_they_are_read() {
    let world = World::with_job(1).await;
    let made = world.make(1, &vec![vec![1]; 501]);
    let appended = world.append(0, 1, &made).await;
    assert_eq!(refused(appended), (501, "count".to_owned()));
}
