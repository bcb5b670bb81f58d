//! Routes of the owners and readers of data: shared data, standing jobs and private sums.

use super::Events;
use super::Who::{Admitted, Anyone, Key, Owner, Poster, Reader, Token, Visitor};
use super::rows::rows;
use crate::api::Page;
use crate::api::chain::ChainView;
use crate::api::jobs::CancelJob;
use crate::api::sources::{
    AccessRequestView, AllowReaders, AskToRead, PublishSource, Readers, SourceAccess, SourceEvent,
    SourceJob, SourcePublished, SourceView, VersionView,
};
use crate::api::standing_jobs::{PostStandingJob, StandingJobPosted, StandingJobView};
use crate::api::sums::{
    ChangeContributors, CloseQuestion, Contributor, PostQuestion, PostStudy, QuestionView,
    ReportView, StudyView, TotalShares,
};
use crate::api::tokens::Scope::{Admin, JobsRead, JobsWrite};
use crate::ids::{QuestionId, StandingJobId, SubmitterKey};
use crate::sum::Helper;

rows! {
    // Shared data
    for [Anyone] {
        sources() = GET "sources" => Page<SourceView>, query(search: str, owner: SubmitterKey);
        /// By `NAME`, `NAME@VERSION` or the id of a version.
        source(source: &str) = GET "sources/{source}" => SourceView;
        source_versions(name: &str) = GET "sources/{name}/versions" => Page<VersionView>;
        source_jobs(name: &str) = GET "sources/{name}/jobs" => Page<SourceJob>;
        source_chain(name: &str) = GET "sources/{name}/chain" => ChainView;
        source_readers(name: &str) = GET "sources/{name}/readers" => Readers;
    }
    for [Visitor, Owner, Reader, Token(JobsRead)] {
        source_events(name: &str) = GET "sources/{name}/events" => Events<SourceEvent>;
    }
    for [Key, Token(JobsRead)] {
        source_access(name: &str) = GET "sources/{name}/access" => SourceAccess;
    }
    for [Key] {
        ask_to_read(name: &str) = POST "sources/{name}/wishes" with AskToRead => SourceAccess;
    }
    for [Owner, Token(JobsRead)] {
        access_requests(name: &str) = GET "sources/{name}/wishes" => Page<AccessRequestView>,
            query(granted: bool);
    }
    for [Owner, Token(Admin)] {
        decline_requests(name: &str) = DELETE "sources/{name}/wishes" => (),
            query(key: SubmitterKey);
    }
    for [Owner, Poster, Token(JobsWrite)] {
        publish_source() = POST "sources" with PublishSource => SourcePublished;
        allow_readers(name: &str) = POST "sources/{name}/grants" with AllowReaders => Readers;
    }

    // Standing jobs
    for [Anyone] {
        standing_job(id: StandingJobId) = GET "orders/{id}" => StandingJobView;
    }
    for [Key, Token(JobsRead)] {
        /// A key gets its own standing jobs.
        standing_jobs() = GET "orders" => Page<StandingJobView>, query(state: str);
    }
    for [Poster, Token(JobsWrite)] {
        post_standing_job() = POST "orders" with PostStandingJob => StandingJobPosted;
    }
    for [Owner, Token(JobsWrite), Token(Admin)] {
        cancel_standing_job(id: StandingJobId) = POST "orders/{id}/cancel"
            with CancelJob => StandingJobView;
    }

    // Private sums
    for [Anyone] {
        helpers() = GET "helpers" => Page<Helper>;
        studies() = GET "studies" => Page<StudyView>;
        study(name: &str) = GET "studies/{name}" => StudyView;
        questions(name: &str) = GET "studies/{name}/questions" => Page<QuestionView>,
            query(unfinished: bool);
        question(id: QuestionId) = GET "questions/{id}" => QuestionView;
    }
    for [Poster, Token(JobsWrite)] {
        post_study() = POST "studies" with PostStudy => StudyView;
        post_question(name: &str) = POST "studies/{name}/questions"
            with PostQuestion => QuestionView;
    }
    for [Owner] {
        contributors(name: &str) = GET "studies/{name}/contributors" => Page<Contributor>,
            query(question: QuestionId);
        change_contributors(name: &str) = POST "studies/{name}/contributors"
            with ChangeContributors => StudyView;
        close_question(id: QuestionId) = POST "questions/{id}/close"
            with CloseQuestion => QuestionView;
        total_shares(id: QuestionId) = GET "questions/{id}/shares" => TotalShares;
    }
    for [Key] {
        own_report(id: QuestionId) = GET "questions/{id}/report" => ReportView;
    }
    for [Admitted] {
        put_report(id: QuestionId) = PUT "questions/{id}/report" uploads Raw => ReportView;
    }
}
