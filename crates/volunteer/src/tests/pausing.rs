//! A volunteer that its owner pauses.

use super::*;

#[tokio::test]
async fn a_pause_hands_tasks_back_as_stopped() {
    let mut coordinator = Coordinator::start().await;
    let module = wasm(&coordinator, ENDLESS);
    let running = start(VolunteerConfig {
        yielding: Some(Yielding::default()),
        ..config(&coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    let mut task = assignment(1, module, AssignedInput::Inline(Vec::new()));
    task.limits.fuel = shared::job::MAX_FUEL;
    assign(&mut node, vec![task]).await;
    node.until_read().await;
    let control = Control::of(running.data.path());
    control.set_paused(true).unwrap();
    let handed_back = (nonce(1), UnableReason::Stopped);
    assert_eq!(next_unable(&mut node).await, handed_back);
    let free = |message| match message {
        ToCoordinator::Slots { free } => Some(free),
        _ => None,
    };
    assert_eq!(node.next(free).await, 0);
    control.set_paused(false).unwrap();
    while node.next(free).await != LIMITS.window {}
    running.stop().await.unwrap();
}
