//! Requests that need neither the submitter's key nor any state.

use crate::spreadsheet;
use crate::submitter::calls::{Answer, Router};
use crate::submitter::chunks;
use crate::submitter::secrets::ClearedFiles;
use page_protocol::call::Attachment;
use page_protocol::requests::secrets::FindSecrets;
use page_protocol::requests::tools::{DrawQrCode, QrCode, ReadSheet};
use page_protocol::submit::{ErrorCode, PageError, SheetAnswer};
use shared::text::qr;
use submitter::input::workbook::{HEAD_BYTES, MAX_FILE_BYTES, begins_like_workbook};
use submitter_core::input::{SheetProblem, SheetReport};

pub(super) fn add_handlers(router: &mut Router) {
    router.on_stateless(read_sheet);
    router.on_stateless(find_secrets);
    router.on_stateless(draw_qr_code);
}

async fn read_sheet(request: ReadSheet) -> Answer<ReadSheet> {
    let file = request.workbook.0;
    if !begins_like_workbook(&chunks::slice(&file, 0, HEAD_BYTES).await?) {
        return Ok((SheetAnswer::NoWorkbook, None));
    }
    if chunks::len(&file) > MAX_FILE_BYTES {
        let refused = SheetAnswer::Refused(SheetReport::default(), SheetProblem::TooLarge);
        return Ok((refused, None));
    }
    let bytes = chunks::slice(&file, 0, MAX_FILE_BYTES).await?;
    let (answer, csv) = spreadsheet::read(bytes, request.options).await?;
    Ok((answer, Some(Attachment(csv))))
}

async fn find_secrets(FindSecrets(files): FindSecrets) -> Answer<FindSecrets> {
    let files = Attachment::blobs(files);
    ClearedFiles::default().examine(&files).await
}

async fn draw_qr_code(DrawQrCode { text }: DrawQrCode) -> Answer<DrawQrCode> {
    let (side, path) = qr::path(&text)
        .ok_or_else(|| PageError::new(ErrorCode::TooLarge, "the text is too long for a QR code"))?;
    Ok(QrCode { side, path })
}
