//! The list of the open job's tasks, with the names of their inputs and their parameters. A task
//! with an output has these in it. For the others they are read from the inputs.

use super::OpenJob;
use crate::submitter::api::Api;
use crate::submitter::calls::Call;
use page_protocol::requests::job::{ListTasks, TaskPage};
use page_protocol::submit::PageError;
use shared::api::jobs::TaskView;
use shared::guest::files::TaskLabel;
use shared::job::Input;
use shared::text::plain::plain;
use std::collections::BTreeMap;
use submitter_core::output_tree::label_text;

/// How much of the inputs is downloaded for one page of the list, bytes. An input can be checked
/// against its hash only as a whole.
const MAX_PAGE_BYTES: u64 = 64 << 20;

/// The page of the list that was read last.
#[derive(Debug, Default)]
pub(super) struct TaskList {
    /// The newest call. It also gets what the handlers of earlier calls still download.
    call: Option<Call<ListTasks>>,
    /// Which page it is.
    wanted: Option<ListTasks>,
    tasks: Vec<TaskView>,
    next_page_token: String,
    /// Bytes of inputs that were downloaded for it.
    spent: u64,
    /// Labels from the inputs of all pages. Empty while the input is downloaded.
    labels: BTreeMap<u32, String>,
}

impl TaskList {
    /// After an input without a label, no more are downloaded for this page.
    fn add_label(&mut self, task: u32, input: &[u8]) {
        if let Ok((label, _)) = TaskLabel::split(input) {
            self.labels.insert(task, label_text(&label));
            self.spent = self.spent.saturating_add(input.len() as u64);
        } else {
            self.labels.remove(&task);
            self.spent = MAX_PAGE_BYTES;
        }
    }
}

impl OpenJob {
    /// Sends a page of the list at once, and again whenever it has another label.
    pub(in crate::submitter) async fn list_tasks(
        &self,
        api: &Api,
        request: ListTasks,
        call: Call<ListTasks>,
    ) -> Result<(), PageError> {
        self.task_list.borrow_mut().call = Some(call);
        let page = api
            .tasks(self.id, request.failed_only, &request.page_token)
            .await?;
        let numbers: Vec<u32> = page.items.iter().map(|view| view.task).collect();
        {
            let mut list = self.task_list.borrow_mut();
            let wanted = Some(request);
            if list.wanted != wanted {
                list.wanted = wanted;
                list.spent = 0;
            }
            list.tasks = page.items;
            list.next_page_token = page.next_page_token;
        }
        self.report_tasks();
        self.read_labels(api, numbers).await;
        Ok(())
    }

    fn report_tasks(&self) {
        let list = self.task_list.borrow();
        let of_outputs = self.labels.borrow();
        let label = |view: &TaskView| {
            let found = of_outputs.get(&view.task);
            let found = found.or_else(|| list.labels.get(&view.task));
            plain(found.map_or("", String::as_str))
        };
        let page = TaskPage {
            tasks: list.tasks.clone(),
            labels: list.tasks.iter().map(label).collect(),
            next_page_token: list.next_page_token.clone(),
        };
        if let Some(call) = &list.call {
            call.report(&page);
        }
    }

    /// Ends at the first input that cannot be had. The list is of use also without labels.
    async fn read_labels(&self, api: &Api, tasks: Vec<u32>) {
        let Some((verified, _)) = self.verified() else {
            return;
        };
        if !verified.job().files || verified.job().input != Input::Chunks {
            return;
        }
        for task in tasks {
            let Some(sha256) = verified.input_sha256(task) else {
                return;
            };
            let Some(most) = self.claim_label(task) else {
                continue;
            };
            let input = api.blob(self.id, sha256, most).await.unwrap_or_default();
            self.task_list.borrow_mut().add_label(task, &input);
            self.report_tasks();
        }
    }

    /// Notes that the input of a task is being downloaded, and returns how large it may be. `None`
    /// if its label is known or on the way, or if no more is to be downloaded.
    fn claim_label(&self, task: u32) -> Option<u64> {
        let mut list = self.task_list.borrow_mut();
        let left = MAX_PAGE_BYTES.saturating_sub(list.spent);
        let is_known = self.labels.borrow().contains_key(&task) || list.labels.contains_key(&task);
        if is_known || left == 0 || self.is_closed() {
            return None;
        }
        list.labels.insert(task, String::new());
        Some(left)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_input_gives_its_label_and_one_that_is_missing_ends_the_downloads() {
        let label = TaskLabel {
            name: "photos/a.jpg".to_owned(),
            parameters: Vec::new(),
        };
        let input = label.wrap(b"data");
        let mut list = TaskList::default();
        list.add_label(3, &input);
        assert_eq!(list.spent, input.len() as u64);
        list.add_label(4, &[]);
        assert_eq!(list.labels, BTreeMap::from([(3, label.name)]));
        assert_eq!(list.spent, MAX_PAGE_BYTES);
    }
}
