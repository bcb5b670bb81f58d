//! Tells a store that was emptied from one that is not there, such as a disk that is not mounted.

use super::owner::OWNER;
use super::{BlobStore, Location, Ownership};
use object_store::ObjectStoreExt as _;
use object_store::path::Path as Key;

/// Whether the place of a store still has the store that this server has claimed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    /// It has the object that names its owner.
    Certain,
    /// It lacks that object, but takes writes, and a folder is on the same file system as at the
    /// start. It was probably deleted, but a folder may only have been moved away.
    Likely,
    /// It does not answer, is on another file system, or is not this server's.
    Absent,
}

impl BlobStore {
    pub async fn presence(&self) -> Presence {
        if self.ownership().await.ok() != Some(Ownership::Owner) {
            return Presence::Absent;
        }
        let key = Key::from(OWNER);
        match self.within(0, self.0.objects.head(&key)).await {
            Ok(Some(_)) => Presence::Certain,
            // The probe makes a deleted folder again.
            Ok(None) if self.check_now().await.is_ok() && self.is_on_same_device() => {
                Presence::Likely
            }
            Ok(None) | Err(_) => Presence::Absent,
        }
    }

    fn is_on_same_device(&self) -> bool {
        device_of(self.location()) == self.0.device
    }
}

/// The file system of a folder. `None` for a bucket.
pub(super) fn device_of(location: &Location) -> Option<u64> {
    let (device, _) = platform::files::identity(location.folder()?).ok()?;
    Some(device)
}
