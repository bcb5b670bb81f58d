//! Line ends: changes those of Windows (CR LF) and old Macs (CR alone) to LF.

use super::notes::Remark;

/// Changes the line ends of a text stream.
#[derive(Debug)]
pub(super) struct LineEnds {
    /// Whether CR LF becomes LF too.
    line_feeds: bool,
    /// Whether lines end with CR alone. The first piece with a line end decides. In a text with
    /// line feeds a CR is not a line end: progress bars in logs leave many.
    cr_alone: Option<bool>,
    /// Whether the previous piece ended with a CR that is still held back.
    holds_cr: bool,
    changed: Option<Remark>,
}

impl LineEnds {
    pub(super) const fn new(line_feeds: bool) -> Self {
        Self {
            line_feeds,
            cr_alone: None,
            holds_cr: false,
            changed: None,
        }
    }

    /// The change that was made so far.
    pub(super) const fn changed(&self) -> Option<Remark> {
        self.changed
    }

    /// Changes a piece. A CR at its end is held back until the next byte is known.
    pub(super) fn convert(&mut self, piece: &mut Vec<u8>, is_last: bool) {
        if std::mem::take(&mut self.holds_cr) {
            piece.insert(0, b'\r');
        }
        if !is_last && piece.ends_with(b"\r") {
            piece.pop();
            self.holds_cr = true;
        }
        let has_cr = piece.contains(&b'\r');
        if self.cr_alone.is_none() {
            if piece.contains(&b'\n') {
                self.cr_alone = Some(false);
            } else if has_cr {
                self.cr_alone = Some(true);
            }
        }
        let cr_alone = self.cr_alone == Some(true);
        if has_cr && (self.line_feeds || cr_alone) {
            *piece = self.replaced(piece, cr_alone);
        }
    }

    fn replaced(&mut self, piece: &[u8], cr_alone: bool) -> Vec<u8> {
        let mut text = Vec::with_capacity(piece.len());
        let mut parts = piece.split(|byte| *byte == b'\r');
        text.extend_from_slice(parts.next().unwrap_or_default());
        for part in parts {
            // There was a CR between these parts.
            if part.first() == Some(&b'\n') {
                self.changed = self.changed.or(Some(Remark::CrLfReplaced));
            } else if cr_alone {
                self.changed = Some(Remark::CrReplaced);
                text.push(b'\n');
            } else {
                text.push(b'\r');
            }
            text.extend_from_slice(part);
        }
        text
    }
}
