//! Reads and erases what the database says about the person behind a key. The key itself and its
//! record are never erased, because the ledger has them too.

use super::column::text;
use super::names::named;
use super::team::team_choice;
use super::{Result, Store, Tx, device};
use server::query::{Columns as _, sql};
use shared::api::accounts::Profile;
use shared::ids::{NodeKey, SubmitterKey, TeamId, UnixMs};

const ACCOUNT: &str = "SELECT account FROM devices WHERE node_key = $1";
const TEAM: &str = "SELECT team, name, ranked FROM team_members WHERE node_key = $1";
const LINKED_DEVICES: &str = "SELECT o.node_key FROM devices d JOIN devices o ON o.account = d.account \
     WHERE d.node_key = $1";
const UNLINK: &str = "DELETE FROM devices WHERE node_key = $1";
/// The rows stay, with a later time than the volunteer's statements. Otherwise a browser that sends
/// its statement again would bring the name back.
const ERASE_NAME: &str = "UPDATE node_names SET name = '', \
     at_ms = CASE WHEN at_ms < $2 THEN $2 ELSE at_ms + 1 END WHERE node_key = $1 AND name <> ''";
const LEAVE_TEAM: &str = named!(
    "UPDATE team_members SET team = $3, name = '', ranked = {Ranking::None}, \
     at_ms = CASE WHEN at_ms < $2 THEN $2 ELSE at_ms + 1 END WHERE node_key = $1 AND (team <> $3 OR name <> '')"
);
const ERASE_NOTE: &str =
    "UPDATE approved_keys SET note = '' WHERE submitter_key = $1 AND note <> ''";
const AUDITED_APPROVALS: &str =
    "SELECT num, detail FROM audit WHERE action = 'key.approve' AND substr(detail, 1, 64) = $1";
const SET_DETAIL: &str = "UPDATE audit SET detail = $2 WHERE num = $1";

/// Result of [`Store::person_erase`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PersonErased {
    /// Whether there was anything to erase.
    pub was_known: bool,
    /// The devices that were linked until now.
    pub unlinked: Vec<NodeKey>,
}

impl Store {
    /// A linked device has the name and the team of its account, even if it has never connected.
    pub async fn profile(&self, node: NodeKey) -> Result<Profile> {
        let record = self.node_get(node).await?;
        let mut profile = Profile {
            has_joined: record.is_some(),
            ..Profile::default()
        };

        if let Some(row) = sql!(ACCOUNT, node).fetch_optional(&self.reader).await? {
            let id = row.id("account")?;
            let account = self.account(id).await?;
            profile.name = account.name;
            profile.team = account.team;
            profile.account_id = Some(id);
            profile.devices = account.devices;
        } else {
            let team = sql!(TEAM, node).fetch_optional(&self.reader).await?;
            profile.name = record.and_then(|record| record.name).unwrap_or_default();
            profile.team = team.as_ref().map(team_choice).transpose()?;
        }

        // A member that has left keeps its row, without a name.
        profile.team.take_if(|team| team.name.is_empty());
        Ok(profile)
    }

    /// Erases the admins' notes about a key. If it is a volunteer's key, erases the name and team
    /// of all its linked devices, and unlinks them.
    pub async fn person_erase(&self, key: SubmitterKey, now: UnixMs) -> Result<PersonErased> {
        let node = NodeKey(key.0);
        let mut tx = self.tx("person_erase").await?;
        sql!(device::LOCK, node).execute(tx.conn()).await?;
        let linked = sql!(LINKED_DEVICES, node).fetch_all(tx.conn()).await?;
        let unlinked = linked.iter().map(|row| row.id("node_key"));
        let unlinked: Vec<NodeKey> = unlinked.collect::<Result<_>>()?;

        let mut changes = vec![sql!(ERASE_NOTE, key)];
        for device in unlinked.iter().chain([&node]) {
            changes.push(sql!(UNLINK, device));
            changes.push(sql!(ERASE_NAME, device, now));
            changes.push(sql!(LEAVE_TEAM, device, now, TeamId([0; 16])));
        }
        let mut was_known = erase_audited_notes(&mut tx, key).await?;
        for change in changes {
            was_known |= change.execute(tx.conn()).await?.rows_affected() > 0;
        }
        tx.commit().await?;
        Ok(PersonErased {
            was_known,
            unlinked,
        })
    }
}

/// Versions up to 0.5.0 copied the note of an approval into the audit log. Returns whether there
/// was one.
async fn erase_audited_notes(tx: &mut Tx, key: SubmitterKey) -> Result<bool> {
    let approvals = sql!(AUDITED_APPROVALS, key.to_string());
    let mut had_note = false;
    for row in approvals.fetch_all(tx.conn()).await? {
        let detail = row.string("detail")?;
        let kept = without_note(&detail);
        if kept != detail {
            let update = sql!(SET_DETAIL, row.signed("num")?, text(&kept));
            update.execute(tx.conn()).await?;
            had_note = true;
        }
    }
    Ok(had_note)
}

/// `KEY` or `KEY days=N`, of a detail in which a note may follow these.
fn without_note(detail: &str) -> String {
    let mut words = detail.split(' ');
    let key = words.next().unwrap_or_default();
    let days = words.next().and_then(|word| word.strip_prefix("days="));
    match days.and_then(|days| days.parse::<u32>().ok()) {
        Some(days) => format!("{key} days={days}"),
        None => key.to_owned(),
    }
}
