//! Checks whether the units of a task give the same result in separate tasks.

use super::{QUICK_FUEL, Sizer, TASK_FUEL, TaskSize, TrialEnd, TrialOutput, UNIT_FUEL};
use crate::folding::joining::is_open_text;
use shared::guest::argv::Stage;
use shared::job::Limits;

impl<R: AsyncFnMut(Stage, Vec<u8>, u64) -> TrialEnd> Sizer<'_, R> {
    /// Compares the first units with their halves. `None` if they differ or a run fails.
    ///
    /// It waits longer if an uncut task may fit the job's fuel `limit`, and so give a right result.
    pub(super) async fn check_cut(&mut self, units: u64, limit: u64) -> Option<TaskSize> {
        let task = self.first_divisible();
        let share = (limit / task.units()).clamp(QUICK_FUEL, 2 * TASK_FUEL);
        let fuel = share.max(self.unit_fuel());
        // If only one half is slow, the front may prepare what the back needs.
        let long = limit.min(Limits::default().fuel).max(3 * fuel);
        let units = units.clamp(2, task.units());
        let (front, back) = (0..units / 2, units / 2..units);
        let mut one = self.map(task.input(front.clone()), fuel).await;
        let is_long = one == TrialEnd::OutOfFuel;
        let given = if is_long { self.start + share } else { long };
        let other = self.map(task.input(back.clone()), given).await;
        if is_long && matches!(other, TrialEnd::Done(_)) {
            one = self.map(task.input(front.clone()), long).await;
        }
        let (one, other) = match (one, other) {
            (TrialEnd::Done(one), TrialEnd::Done(other)) => (one, other),
            (TrialEnd::Failed, _) | (_, TrialEnd::Failed) => return None,
            _ => return Some(TaskSize::Smaller { is_checked: false }),
        };
        let both = one.fuel + other.fuel + 2 * fuel;
        let together = self.map(task.input(0..units), both).await.output()?;
        let mut agrees = self.agree(&together, &[&one, &other]).await?;
        // A program that sorts or drops repeats shows it only on lines that give it a reason.
        let mixed = task.joined(&[front.clone(), front.clone(), back, front]);
        if let Some(mixed) = mixed.filter(|_| agrees && together.fuel <= UNIT_FUEL) {
            let fuel = 4 * together.fuel + QUICK_FUEL;
            let mixed = self.map(mixed, fuel).await.output()?;
            agrees = self.agree(&mixed, &[&one, &one, &other, &one]).await?;
        }
        agrees.then_some(TaskSize::Smaller { is_checked: true })
    }

    /// Whether one task gives the same result as several. `None` if only a reduce stage could make
    /// them the same, and there is none or it fails.
    async fn agree(&mut self, whole: &TrialOutput, parts: &[&TrialOutput]) -> Option<bool> {
        let mut joined = TrialOutput::default();
        for part in parts {
            if is_open_text(&joined.stdout) && !part.stdout.is_empty() {
                joined.stdout.push(b'\n');
            }
            joined.stdout.extend_from_slice(&part.stdout);
            joined.files.extend(part.files.iter().cloned());
        }
        if joined.files != whole.files {
            return Some(false);
        }
        if joined.stdout == whole.stdout {
            return Some(true);
        }
        let one = (self.run)(Stage::Reduce, whole.stdout.clone(), UNIT_FUEL)
            .await
            .output()?;
        let other = (self.run)(Stage::Reduce, joined.stdout, UNIT_FUEL)
            .await
            .output()?;
        Some(one.stdout == other.stdout)
    }
}
