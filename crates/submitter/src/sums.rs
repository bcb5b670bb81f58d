//! Private sums, for owners, collectors and contributors (docs/spec/SUMS.md). Signatures are
//! verified here. Callers check that a question or a total is on the ledger that they have pinned.

mod contributor;
pub mod function;

pub use contributor::AsContributor;

use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use private_sums::encryption::HpkeSecret;
use private_sums::{Plan, PrivateSum, RulesError, TotalError, check_new_study};
use shared::api::routes::{self, Request};
use shared::api::sums::{
    ChangeContributors, CloseQuestion, Contributor, MAX_KEYS_AT_ONCE, PostQuestion, PostStudy,
    QuestionState, QuestionView, SignedAdmission, StudyView,
};
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical;
use shared::ids::{HpkeKey, QuestionId, SubmitterKey};
use shared::sum::{
    Admission, Figure, Helper, Invitation, OpenQuestion, Question, Rules, Signed, Study, Total,
};
use std::time::Duration;

/// Pauses while the coordinator records or verifies something: the first and the longest.
const PAUSES: (Duration, Duration) = (Duration::from_millis(150), Duration::from_secs(3));
/// How long to wait for that. It takes a second unless a server is away.
const PATIENCE: Duration = Duration::from_secs(30);

/// A study whose owner's signature was verified.
#[derive(Debug, Clone)]
pub struct VerifiedStudy {
    pub rules: Signed<Study>,
    /// The coordinator's word.
    pub view: StudyView,
}

fn forged(words: impl std::fmt::Display) -> ClientError {
    ClientError::ForgedSum(words.to_string())
}

fn unusable(words: impl std::fmt::Display) -> ClientError {
    RulesError(words.to_string()).into()
}

impl<T: Transport> Client<T> {
    fn own_key(&self) -> Result<SubmitterKey, ClientError> {
        self.submitter_key()
            .ok_or_else(|| unusable("this needs a key"))
    }

    async fn signed(&self, structure: &impl Canonical) -> Result<Vec<u8>, ClientError> {
        let signed = self.sign(structure.encode(self.chain())).await?;
        signed.ok_or_else(|| unusable("this needs a key"))
    }

    /// Repeats a request until its answer `is_final`, for at most [`PATIENCE`].
    async fn settled<A: serde::de::DeserializeOwned>(
        &self,
        caller: Caller,
        request: Request<A>,
        is_final: impl Fn(&A) -> bool,
    ) -> Result<A, ClientError> {
        let (began, mut pause) = (self.transport.elapsed(), PAUSES.0);
        loop {
            self.transport.wait(pause).await;
            let answer = self.request(caller, request.clone()).await?;
            if is_final(&answer) || self.transport.elapsed().saturating_sub(began) > PATIENCE {
                return Ok(answer);
            }
            pause = (pause * 3 / 2).min(PAUSES.1);
        }
    }

    /// The storage nodes that serve as the second aggregator.
    pub async fn helpers(&self) -> Result<Vec<Helper>, ClientError> {
        Ok(self.request(Caller::Anyone, routes::helpers()).await?.items)
    }

    fn verified(&self, view: StudyView) -> Result<VerifiedStudy, ClientError> {
        let rules = Signed::<Study>::decode(self.chain(), &view.study).map_err(forged)?;
        if (rules.id(), &rules.name) != (view.id, &view.name) {
            return Err(forged("the study has another name or id"));
        }
        Ok(VerifiedStudy { rules, view })
    }

    /// The newest `most` studies, or a few more.
    pub async fn studies(&self, most: usize) -> Result<Vec<VerifiedStudy>, ClientError> {
        let views = self
            .list_until(Caller::Anyone, routes::studies(), |read| read.len() >= most)
            .await?;
        views.into_iter().map(|view| self.verified(view)).collect()
    }

    /// With an invitation, only the study that it is for.
    pub async fn study(
        &self,
        name: &str,
        invitation: Option<&Invitation>,
    ) -> Result<VerifiedStudy, ClientError> {
        let study = self.verified(self.request(Caller::Anyone, routes::study(name)).await?)?;
        if study.rules.name != name {
            return Err(forged("the study has another name"));
        }
        if invitation.is_some_and(|invitation| !invitation.is_for(study.rules.id())) {
            return Err(forged("the invitation is for a study with other rules"));
        }
        Ok(study)
    }

    /// Creates a study, and waits a little for the ledger.
    pub async fn create_study(&self, rules: Rules) -> Result<VerifiedStudy, ClientError> {
        let helper = choose_helper(self.helpers().await?, rules.helper.as_deref())?;
        let study = rules.study(self.own_key()?, helper);
        study.check().map_err(unusable)?;
        check_new_study(&study)?;
        let body = PostStudy {
            study: self.signed(&study).await?,
        };
        self.request(Caller::Submitter, routes::post_study(&body))
            .await?;
        let is_recorded = |view: &StudyView| view.index.is_some();
        let view = self
            .settled(Caller::Anyone, routes::study(&study.name), is_recorded)
            .await?;
        if view.study != body.study {
            return Err(forged("it has recorded other rules than yours"));
        }
        self.verified(view)
    }

    /// The admitted keys. With a question, each says whether it has answered.
    pub async fn contributors(
        &self,
        name: &str,
        question: Option<QuestionId>,
    ) -> Result<Vec<Contributor>, ClientError> {
        self.list(Caller::Key, routes::contributors(name).question(question))
            .await
    }

    async fn change_contributors(
        &self,
        name: &str,
        change: &ChangeContributors,
    ) -> Result<(), ClientError> {
        let request = routes::change_contributors(name, change);
        self.request(Caller::Key, request).await.map(drop)
    }

    pub async fn admit(
        &self,
        study: &Signed<Study>,
        keys: &[SubmitterKey],
    ) -> Result<(), ClientError> {
        // A coordinator could show its own rules under the name, and have the links made for those.
        if study.owner_key != self.own_key()? {
            let (name, owner) = (&study.name, study.owner_key);
            return Err(unusable(format!(
                "only its owner, the key {owner}, admits contributors to {name}"
            )));
        }
        for keys in keys.chunks(MAX_KEYS_AT_ONCE) {
            let mut change = ChangeContributors::default();
            for key in keys {
                let admission = Admission {
                    study_id: study.id(),
                    contributor_key: *key,
                    owner_key: self.own_key()?,
                };
                change.admit.push(SignedAdmission {
                    admission: self.signed(&admission).await?,
                });
            }
            self.change_contributors(&study.name, &change).await?;
        }
        Ok(())
    }

    pub async fn remove_contributors(
        &self,
        name: &str,
        keys: &[SubmitterKey],
    ) -> Result<(), ClientError> {
        for keys in keys.chunks(MAX_KEYS_AT_ONCE) {
            let change = ChangeContributors {
                remove: keys.to_vec(),
                ..ChangeContributors::default()
            };
            self.change_contributors(name, &change).await?;
        }
        Ok(())
    }

    /// Makes and admits a key for each invitation.
    pub async fn invite(
        &self,
        study: &Signed<Study>,
        count: u32,
    ) -> Result<Vec<Invitation>, ClientError> {
        let invitation = |_| {
            Ok(Invitation::new(
                study.id(),
                SecretKey::from_seed(&self.transport.random_bytes()?),
            ))
        };
        let invitations = (0..count)
            .map(invitation)
            .collect::<Result<Vec<_>, ClientError>>()?;
        let keys: Vec<_> = invitations
            .iter()
            .map(|invitation| invitation.key.submitter_key())
            .collect();
        self.admit(study, &keys).await?;
        Ok(invitations)
    }

    /// The newest `most` questions, or a few more.
    pub async fn questions(
        &self,
        name: &str,
        only_unfinished: bool,
        most: usize,
    ) -> Result<Vec<QuestionView>, ClientError> {
        let request = routes::questions(name).unfinished(only_unfinished);
        self.list_until(Caller::Anyone, request, |read| read.len() >= most)
            .await
    }

    pub async fn question(&self, id: QuestionId) -> Result<QuestionView, ClientError> {
        let view = self.request(Caller::Anyone, routes::question(id)).await?;
        (view.id == id)
            .then_some(view)
            .ok_or_else(|| forged("it is about another question"))
    }

    /// Verifies a question's signatures, and that its study allows it.
    pub fn private_sum(
        &self,
        study: &Signed<Study>,
        view: &QuestionView,
    ) -> Result<PrivateSum, ClientError> {
        let open = OpenQuestion::decode(self.chain(), &view.entry).map_err(forged)?;
        if open.id() != view.id {
            return Err(forged("the question has another id"));
        }
        PrivateSum::new(self.chain(), study.clone(), open).map_err(forged)
    }

    /// Asks a question that is open for `open_ms`, and waits a little for the ledger. The total is
    /// encrypted to `collector_hpke_key`, unless the rules share it.
    pub async fn ask(
        &self,
        study: &Signed<Study>,
        plan: &Plan,
        purpose: String,
        open_ms: u64,
        collector_hpke_key: HpkeKey,
    ) -> Result<QuestionView, ClientError> {
        let (program, args) = plan.program_and_args();
        // The coordinator's clock decides when a question closes, and may be a little behind.
        let open_ms = open_ms.min(shared::sum::MAX_OPEN_MS - 120_000);
        let nonce = self.transport.random_bytes()?;
        let shared = plan.shared_secret(study.id(), nonce);
        let question = Question {
            study_id: study.id(),
            nonce,
            collector_key: self.own_key()?,
            collector_hpke_key: shared.map_or(collector_hpke_key, |secret| secret.public()),
            program,
            args,
            purpose,
            closes_ms: self.now().plus(open_ms),
        };
        question.check().map_err(unusable)?;
        let body = PostQuestion {
            question: self.signed(&question).await?,
        };
        let request = routes::post_question(&study.name, &body);
        let asked = self.request(Caller::Submitter, request).await?;
        let is_recorded = |view: &QuestionView| view.state != QuestionState::Recording;
        let view = self
            .settled(Caller::Anyone, routes::question(asked.id), is_recorded)
            .await?;
        if self.private_sum(study, &view)?.open.question.bytes() != body.question {
            return Err(forged("it is about another question"));
        }
        Ok(view)
    }

    /// Closes a question, and waits a little for its end.
    pub async fn close_question(
        &self,
        id: QuestionId,
        without_total: bool,
    ) -> Result<QuestionView, ClientError> {
        let request = routes::close_question(id, &CloseQuestion { without_total });
        self.request(Caller::Key, request).await?;
        let has_ended = |view: &QuestionView| view.state.has_ended();
        self.settled(Caller::Anyone, routes::question(id), has_ended)
            .await
    }

    /// Fetches the two shares of a complete question and joins them. `total` is its Total entry.
    /// Also returns the number of reports.
    pub async fn total(
        &self,
        sum: &PrivateSum,
        total: &[u8],
        secret: &HpkeSecret,
    ) -> Result<(Vec<Figure>, u32), ClientError> {
        let total = Signed::<Total>::decode(self.chain(), total).map_err(forged)?;
        let request = routes::total_shares(sum.open.id());
        let shares = self.request(Caller::Key, request).await?;
        match sum.open_total(secret, &total, &shares) {
            Ok(figures) => Ok((figures, total.reports)),
            Err(error @ TotalError::OtherKey) => Err(unusable(error)),
            Err(error) => Err(forged(error)),
        }
    }
}

fn choose_helper(mut helpers: Vec<Helper>, name: Option<&str>) -> Result<Helper, ClientError> {
    let names = helpers
        .iter()
        .map(|helper| helper.name.as_str())
        .collect::<Vec<_>>()
        .join(", ");
    if helpers.is_empty() {
        return Err(unusable(
            "no storage node of this ledger serves as the second aggregator now. An operator other than the coordinator's \
             runs one with `manyhands storage --aggregator`, and an admin adds it with `manyhands ledger policy add`",
        ));
    }
    helpers.retain(|helper| name.is_none_or(|name| helper.name == name));
    match (helpers.pop(), helpers.is_empty()) {
        (Some(helper), true) => Ok(helper),
        _ => Err(unusable(format!("the helper must be one of: {names}"))),
    }
}
