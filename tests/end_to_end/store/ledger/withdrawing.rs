//! Jobs whose program is withdrawn before they are on the ledger.

use crate::store::fixture::{ANN, NOW, job, on_both_databases, program, withdrawal};
use coordinator::store::{JobStage, WaitingFact};
use shared::ids::ChainId;

const CHAIN: ChainId = ChainId([1; 32]);

on_both_databases! {
    async fn the_sealer_can_tell_which_queued_jobs_a_withdrawal_must_wait_for(db) {
        let (lease, wordcount) = (db.lease().await, program(ANN, "wordcount", "1.0.0", b"module"));
        db.store.blob_put(b"module", NOW).await.unwrap();
        db.store.program_add(&lease, &wordcount).await.unwrap();
        db.store_all().await;
        let new = job(ANN, "job", 1);
        db.store.job_add(&new, &[]).await.unwrap();
        db.store.job_begin(&lease, new.id, NOW).await.unwrap();
        db.store.program_withdraw(&lease, &withdrawal(&wordcount), CHAIN).await.unwrap();

        let waiting = db.store.ledger_waiting(0).await.unwrap();
        let [job, withdraw] = &waiting[..] else { panic!("{waiting:?}") };
        assert!(matches!(&job.fact, WaitingFact::Job { program, .. } if *program == new.program));
        assert_eq!(withdraw.fact, WaitingFact::Withdraw(new.program));
        assert_eq!(db.store.ledger_waiting(job.num).await.unwrap(), waiting[1..]);
        let read = db.store.ledger_entries(&[withdraw.num, i64::MAX]).await.unwrap();
        assert_eq!(read.iter().map(|one| one.num).collect::<Vec<_>>(), [withdraw.num]);
    }

    async fn a_job_whose_program_was_withdrawn_before_its_inputs_were_there_is_stopped(db) {
        let (lease, wordcount) = (db.lease().await, program(ANN, "wordcount", "1.0.0", b"module"));
        let same = program(ANN, "words", "1.0.0", b"module");
        for program in [&wordcount, &same] {
            db.store.program_add(&lease, program).await.unwrap();
        }
        let begun = async |name: &str| {
            let new = job(ANN, name, 1);
            db.store.job_add(&new, &[]).await.unwrap();
            db.store.job_begin(&lease, new.id, NOW).await.unwrap().unwrap();
            let record = db.job_record(new.id).await;
            (record.stage, record.reason)
        };
        db.store.program_withdraw(&lease, &withdrawal(&wordcount), CHAIN).await.unwrap();
        assert_eq!(begun("the same is offered").await, (JobStage::Running, None));
        db.store.program_withdraw(&lease, &withdrawal(&same), CHAIN).await.unwrap();
        let reason = "its program was withdrawn before its inputs were there";
        assert_eq!(begun("nothing is").await, (JobStage::Stopped, Some(reason.to_owned())));
    }
}
