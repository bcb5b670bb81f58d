//! Tests of the messages between a page and its supervisor worker.

use super::*;
use shared::volunteer::protocol::IdleReason;

#[test]
fn every_message_reads_back_from_its_json() {
    let mut snapshot = Snapshot::off(Reason::Frozen { for_ms: 7 });
    snapshot.receipts.push(Receipt {
        job_id: JobId([1; 32]),
        task: 3,
        title: "Primes".into(),
        program: "primes@1".into(),
        verdict: Settlement::Accepted { ledger_index: None },
        at_ms: UnixMs(5),
    });
    let messages = [
        ChannelMessage::WhoComputes,
        ChannelMessage::TabCommand(TabCommand::Stop),
        ChannelMessage::Snapshot(Box::new(snapshot)),
    ];
    for message in messages {
        let text = serde_json::to_string(&message).unwrap();
        assert_eq!(
            serde_json::from_str::<ChannelMessage>(&text).unwrap(),
            message
        );
    }
    let start = ToSupervisor::Start(Start {
        slots: 2,
        memory_pages: 1024,
        large_tasks: true,
        only_public: true,
        temporary_key: None,
        paused: vec![PauseCause::Battery],
    });
    let name = ToSupervisor::Identity {
        request: IdentityRequest::Choose(Choice::Name("Ana".into())),
        temporary_key: None,
    };
    for message in [start, name] {
        let text = serde_json::to_string(&message).unwrap();
        let read = serde_json::from_str::<ToSupervisor>(&text).unwrap();
        assert_eq!(read, message);
    }
}

#[test]
fn the_coordinators_reasons_keep_their_codes() {
    let until_ms = UnixMs(1);
    for reason in [
        IdleReason::NoWork,
        IdleReason::OwnJobs,
        IdleReason::SeatRules,
        IdleReason::Backoff { until_ms },
        IdleReason::Draining,
    ] {
        assert_eq!(Reason::from(reason).code(), reason.code());
    }
}
