//! Jobs whose selection policy is a program.

use super::reuse::read;
use super::world::World;
use shared::api::jobs::JobView;
use shared::ledger::fixture::{id_of, job, job_entry, policy_prog, prog_entry, with_policy};

#[tokio::test]
async fn a_job_is_taken_with_a_policy_of_an_earlier_block_and_its_view_names_it() {
    let mut world = World::with_program(1).await;
    world.blobs = vec![b"careful".to_vec()];
    world.add(1, &[prog_entry(&policy_prog("careful"))]).await;
    let careful = with_policy("careful", job());
    world.add(1, &[job_entry(&careful)]).await;
    let view: JobView = read(&world, format!("/api/v1/jobs/{}", id_of(&careful))).await;
    assert_eq!(view.program, "count@1.0.0");
    assert_eq!(view.policy, careful.policy.to_string());
    assert_eq!(view.policy_program.as_deref(), Some("careful@1.0.0"));
}
