//! Requests for the result of the open job, in its various forms.

use super::JobPage;
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::file_list;
use crate::submitter::table::ResultRows;
use crate::submitter::zip::OutputFiles;
use futures_channel::oneshot::Canceled;
use page_protocol::call::Attachment;
use page_protocol::requests::job::{
    ExportTable, GetRows, ListOutputFiles, MakeProof, Recheck, ZipOutputFiles,
};
use page_protocol::submit::{ErrorCode, PageError};
use std::rc::Rc;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<JobPage>) {
    router.on(page, JobPage::recheck);
    router.on(page, JobPage::get_rows);
    router.on(page, JobPage::export_table);
    router.on(page, JobPage::list_files);
    router.on_call(page, JobPage::zip_files);
    router.on(page, JobPage::make_proof);
}

impl JobPage {
    fn rows(&self) -> Result<Rc<ResultRows>, PageError> {
        let rows = self.open_job()?.rows();
        rows.ok_or_else(|| PageError::new(ErrorCode::NotFound, "there is no result yet"))
    }

    fn files(&self) -> Result<Rc<OutputFiles>, PageError> {
        let files = self.open_job()?.files.borrow().clone();
        files.ok_or_else(|| PageError::new(ErrorCode::NotFound, "there are no files yet"))
    }

    async fn recheck(&self, _: Recheck) -> Answer<Recheck> {
        let answer = self.open_job()?.recheck();
        answer.await.map_err(job_closed)
    }

    async fn get_rows(&self, GetRows(query): GetRows) -> Answer<GetRows> {
        self.rows()?.page(&query).await
    }

    async fn export_table(&self, request: ExportTable) -> Answer<ExportTable> {
        let file = self.rows()?.export(request.format, request.columns).await?;
        Ok(file.map(Attachment))
    }

    async fn list_files(&self, request: ListOutputFiles) -> Answer<ListOutputFiles> {
        let files = self.files()?;
        file_list::list(&files, request.first).await
    }

    async fn zip_files(
        &self,
        _: ZipOutputFiles,
        call: Call<ZipOutputFiles>,
    ) -> Answer<ZipOutputFiles> {
        let on_progress = |done| {
            call.report(&done);
            !call.is_cancelled()
        };
        Ok(Attachment(self.files()?.zip(on_progress).await?))
    }

    async fn make_proof(&self, _: MakeProof) -> Answer<MakeProof> {
        let answer = self.open_job()?.make_proof();
        answer.await.map_err(job_closed)?
    }
}

fn job_closed(_: Canceled) -> PageError {
    PageError::new(ErrorCode::Stopped, "the job was closed")
}
