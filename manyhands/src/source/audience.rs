//! Who will read a source: stops a command that would open earlier versions, and names the readers
//! afterwards.

use crate::console::Console;
use crate::failure::usage;
use anyhow::Result;
use shared::source::Reach;
use shared::source::readership::{NextReaders, Readership};
use shared::text::plural::counted;

/// Fails if the next version would give earlier versions more readers.
pub(crate) fn refuse_to_open(present: &Readership, next: &NextReaders) -> Result<()> {
    let Some(versions) = present.opened_by(next) else {
        return Ok(());
    };

    let name = &present.name;
    let readers = if next.reach == Some(Reach::Everybody) {
        "everybody"
    } else {
        "the new readers"
    };
    Err(usage(format!(
        "this would also let {readers} read the earlier {versions} of {name}, because the newest \
         version decides who reads all versions. Choose one of these:\n  \
         publish under another name, which leaves {name} as it is\n  \
         add --open-all-versions, so that they can read the earlier data too\n  \
         add --keep 1, which deletes the earlier data, now and with each later version"
    )))
}

/// Says who besides the owner can read which versions.
pub(crate) fn say_who_reads(console: &Console, present: &Readership) {
    let Some(versions) = present.kept else {
        return;
    };
    let readers = match (present.reach, present.readers.len()) {
        (Reach::Everybody, _) => "Everybody".to_owned(),
        (Reach::Readers, 0) => return,
        (Reach::Readers, count) => counted(count as u64, "other key"),
    };
    console.say(&format!(
        "{readers} can read {versions} of {}, and later versions.",
        present.name
    ));
}
