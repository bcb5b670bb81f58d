//! Studies and questions, as the committed entries about them say.

use super::{Db, Tx};
use crate::error::{Result, StorageError};
use crate::wire;
use serde::de::DeserializeOwned;
use server::query::{Columns as _, sql};
use shared::ids::{QuestionId, StudyId};
use shared::ledger::facts::{Facts, Needs};
use shared::ledger::rules::{QuestionFact, StudyFact};

const NAME: &str = "SELECT 1 FROM studies WHERE name = ?";
const STUDY: &str = "SELECT fact FROM studies WHERE id = ?";
const QUESTION: &str = "SELECT fact FROM questions WHERE id = ?";
const PUT_STUDY: &str = "INSERT INTO studies (id, name, fact) VALUES (?, ?, ?) \
     ON CONFLICT (id) DO UPDATE SET fact = excluded.fact";
const PUT_QUESTION: &str = "INSERT INTO questions (id, fact) VALUES (?, ?) \
     ON CONFLICT (id) DO UPDATE SET fact = excluded.fact";

impl Db {
    pub(crate) async fn study(&self, id: StudyId) -> Result<Option<StudyFact>> {
        self.fact(STUDY, &id.0).await
    }

    pub(crate) async fn question(&self, id: QuestionId) -> Result<Option<QuestionFact>> {
        self.fact(QUESTION, &id.0).await
    }

    async fn fact<T: DeserializeOwned>(&self, sql: &'static str, id: &[u8]) -> Result<Option<T>> {
        let row = sql!(sql, id).fetch_optional(&self.reader).await?;
        row.map(|row| wire::decode(&row.bytes("fact")?).map_err(|_| StorageError::Corrupt("fact")))
            .transpose()
    }

    pub(super) async fn load_sums(&self, facts: &mut Facts, needs: &Needs) -> Result<()> {
        let sums = &mut facts.sums;
        for name in &needs.study_names {
            let row = sql!(NAME, name).fetch_optional(&self.reader).await?;
            sums.names.extend(row.map(|_| name.clone()));
        }
        for id in &needs.studies {
            sums.studies
                .extend(self.study(*id).await?.map(|fact| (*id, fact)));
        }
        for id in &needs.questions {
            sums.questions
                .extend(self.question(*id).await?.map(|fact| (*id, fact)));
        }
        Ok(())
    }
}

impl Tx {
    /// `facts` are those after a committed block.
    pub(super) async fn record_sums(&mut self, facts: &Facts, needs: &Needs) -> Result<()> {
        for (id, fact) in needs
            .studies
            .iter()
            .filter_map(|id| facts.sums.studies.get_key_value(id))
        {
            let put = sql!(PUT_STUDY, id, fact.name, wire::encode(fact));
            put.execute(self.conn()).await?;
        }
        for (id, fact) in needs
            .questions
            .iter()
            .filter_map(|id| facts.sums.questions.get_key_value(id))
        {
            let put = sql!(PUT_QUESTION, id, wire::encode(fact));
            put.execute(self.conn()).await?;
        }
        Ok(())
    }
}
