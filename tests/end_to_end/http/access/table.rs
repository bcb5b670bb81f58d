//! Requests to every route, about things in every state.

use super::super::programs::withdrawal;
use super::super::standing_jobs::{body, signed_cancel};
use super::row::Row;
use super::world::Caller::{self, Admin, JobsWrite, OtherKey, Owner};
use super::world::{
    CHUNK, COMMON, INPUT, LINKS, NEXT_CHUNK, OLD_CHUNK, OUTPUT, World, large_output,
};
use serde_json::{Value, json};
use shared::api::programs::SignedNotes;
use shared::api::routes::Who::{self, Link, Reader, Visitor};
use shared::api::sums::{ChangeContributors, PostQuestion, PostStudy};
use shared::ids::{Digest, StandingJobId};
use shared::job::Shown;
use shared::program::notes::NotesStatement;
use tests::downloads::WHEEL;
use tests::user::VersionBuilder;

struct Table<'a> {
    world: &'a World,
    rows: Vec<Row>,
    /// That of the next rows.
    state: String,
}

/// All rows. Reads come first, and what ends something comes last.
pub(super) fn rows(world: &World) -> Vec<Row> {
    let mut table = Table {
        world,
        rows: Vec::new(),
        state: String::new(),
    };
    table.jobs();
    table.blobs();
    table.sources();
    table.state.clear();
    table.public();
    table.sums();
    table.projects();
    table.submitters();
    table.input_readers();
    table.admins();
    table.withdrawals();
    table.invitations();
    table.deletions();
    table.rows
}

impl Table<'_> {
    fn row(&mut self, route: &str) -> &mut Row {
        self.rows.push(Row::new(self.world, route, &self.state));
        self.rows.last_mut().unwrap()
    }

    fn blob(&mut self, bytes: &[u8], query: &str) -> &mut Row {
        let row = self.row("GET blobs/{sha256}");
        row.state = format!("{}, {} bytes", row.state, bytes.len());
        row.of(Digest::of(bytes)).query(query)
    }

    fn jobs(&mut self) {
        let owner = self.world.owner.key();
        self.row("GET keys/{key}/reusable").of(owner);

        for (&state, id) in &self.world.jobs {
            state.clone_into(&mut self.state);
            let (progress, result, inputs): (&[Who], &[Who], &[Who]) = match state {
                "shared" => (&[Link], &[Link], &[Link]),
                "shows its progress" => (&[Visitor], &[], &[]),
                "shows its result" => (&[Visitor], &[Visitor], &[]),
                "shows its inputs" => (&[Visitor], &[Visitor], &[Visitor]),
                _ => (&[], &[], &[]),
            };

            self.row("GET jobs/{id}/progress").of(id).shown_to(progress);
            self.row("GET jobs/{id}").of(id).shown_to(result);
            for part in ["results", "doubts", "picture", "proof"] {
                self.row(&format!("GET jobs/{{id}}/{part}"))
                    .of(id)
                    .shown_to(result);
            }
            for part in [
                "events", "failures", "feed", "tasks", "warnings", "link", "inputs",
            ] {
                self.row(&format!("GET jobs/{{id}}/{part}")).of(id);
            }
            self.row("GET jobs/{id}/tasks/{task}").of(id).of(0);
            self.row("GET jobs/{id}/tasks/{task}/log").of(id).of(0);

            self.blob(COMMON, &format!("job={id}")).shown_to(result);
            let input = self.blob(INPUT, &format!("job={id}")).shown_to(inputs);
            if state == "shared" {
                // Inputs have a link of their own.
                input.except(&[Caller::Link]);
            }
        }
    }

    fn blobs(&mut self) {
        let world = self.world;
        let (large, leaves, list) = (large_output(), world.job().leaves, world.kept.list());
        "by its hash alone".clone_into(&mut self.state);
        for blob in [INPUT, COMMON, OUTPUT, CHUNK, &large, &leaves, &list] {
            self.blob(blob, "");
        }
        let job = |state: &str| format!("job={}", world.jobs[state]);
        let source = |name: &str| format!("source={name}");
        for (blob, query, guests) in [
            (large.as_slice(), job("shared"), [Link].as_slice()),
            (&leaves, job("shared"), &[Link]),
            (CHUNK, job("shared"), &[]),
            (CHUNK, job("shows its inputs"), &[]),
            (&large, job("shows its progress"), &[]),
            (&leaves, job("shows its progress"), &[]),
            (&list, job("run of a standing job"), &[]),
            (CHUNK, source("kept"), &[Reader]),
            (&list, source("kept"), &[Reader]),
            (OUTPUT, source("outputs"), &[Reader]),
            (COMMON, source("outputs"), &[Reader]),
        ] {
            self.state.clone_from(&query);
            self.blob(blob, &query).shown_to(guests);
        }
        // These are not, or no longer, a part of the source.
        for (blob, name) in [
            (INPUT, "kept"),
            (COMMON, "kept"),
            (OLD_CHUNK, "kept"),
            (OLD_CHUNK, "kept@1"),
            (NEXT_CHUNK, "kept"),
            (NEXT_CHUNK, "kept@3"),
            (CHUNK, "removed"),
            (CHUNK, "removed@1"),
            (CHUNK, "outputs"),
        ] {
            self.state = source(name);
            self.blob(blob, &source(name)).only(&[]);
        }
        let as_module = format!("{}.wasm", Digest::of(INPUT));
        self.row("GET programs/{program}").of(as_module).only(&[]);
    }

    fn sources(&mut self) {
        for name in ["kept", "outputs", "removed", "open"] {
            name.clone_into(&mut self.state);
            self.row("GET sources/{source}").of(name);
            for part in ["access", "chain", "jobs", "readers", "versions", "wishes"] {
                self.row(&format!("GET sources/{{name}}/{part}")).of(name);
            }

            let events = self.row("GET sources/{name}/events").of(name);
            match name {
                "removed" => events.only(&[]),
                // Links are credentials for jobs only.
                "open" => events.shown_to(&[Visitor]).except(LINKS),
                _ => events.shown_to(&[Reader]),
            };
        }
    }

    fn public(&mut self) {
        let world = self.world;
        for path in [
            "status",
            "operator",
            "downloads",
            "supply",
            "jobs/public",
            "nodes",
            "preload",
            "programs",
            "sources",
            "/livez",
        ] {
            self.row(&format!("GET {path}"));
        }
        self.row("GET /readyz").or(&[503]);
        self.row("GET /downloads/{name}").of(WHEEL);
        self.row("GET /downloads/{name}").of("SHA256SUMS").only(&[]);
        self.row("GET programs").query("kind=policy");
        self.row("GET programs/{program}").of("nothing");
        self.row("GET programs/{program}/volunteers").of("anybody");
        self.row("GET orders/{id}")
            .of(world.standing.id(world.server.chain));
        let node = world.volunteer.key.node_key();
        self.row("GET nodes/{key}").of(node);
        self.row("GET nodes/{key}/jobs").of(node);
        self.row("GET receipts/{id}/{task}")
            .of("00".repeat(32))
            .of(0);
        // Only the volunteer's signature in the body counts.
        let unsigned = json!({"statement": "AAAA"});
        for part in ["name", "team", "account", "profile"] {
            self.row(&format!("POST nodes/{{key}}/{part}"))
                .of(node)
                .body(&unsigned)
                .or(&[400]);
        }
        // The id is what lets somebody in.
        self.row("GET accounts/{id}").of("00".repeat(32));
        self.row("GET teams/{id}").of("00".repeat(16)).or(&[404]);
        // `cluster::sources` searches the ledger of real storage nodes for private data.
        for part in ["blocks", "checkpoint", "evidence", "policy", "restored"] {
            self.row(&format!("GET ledger/{part}")).or(&[404]);
        }
        for part in [
            "blocks/{height}",
            "certificates/{height}",
            "entries/{index}",
            "proof/{index}",
            "tile/{path}",
        ] {
            self.row(&format!("GET ledger/{part}"))
                .of(0)
                .or(&[400, 404]);
        }
        let hash = format!("hash={}", Digest::of(INPUT));
        self.row("GET ledger/find").query(&hash).or(&[404]);
        self.row("GET ledger/nodes/{key}")
            .of(Digest::NONE)
            .query("size=1")
            .or(&[404]);
    }

    fn submitters(&mut self) {
        let World {
            server,
            owner,
            program,
            jobs,
            standing,
            ..
        } = self.world;
        self.row("GET jobs");
        self.row("GET orders");
        self.row("GET keys/{key}/usage").of(owner.key());
        self.row("GET posting");
        // The code does not matter for a key that may post already.
        self.row("POST posting")
            .body(json!({"code": "wrong"}))
            .only(&[Owner, OtherKey]);
        self.row("POST posting/requests")
            .body(json!({"note": "me"}));
        self.row("PUT blobs/{sha256}")
            .of(Digest::of(b"new"))
            .query(&format!("submitter_key={}", owner.key()))
            .body("new");
        self.row("POST blobs")
            .query(&format!("submitter_key={}", owner.key()))
            .body("\0\0\0\u{3}new");

        self.row("POST programs").signed(owner.publication(program));
        let statement = NotesStatement {
            name: program.name.clone(),
            version: program.version.clone(),
            time_ms: server.clock.now().plus(1),
            notes_sha256: Digest::of(b"{}"),
        };
        let notes = SignedNotes {
            statement: statement.sign(server.chain, owner.secret()),
            notes: b"{}".to_vec(),
        };
        self.row("POST programs/{program}/notes")
            .of("nothing@1.0.0")
            .body(notes);

        let version = VersionBuilder::first("new", &[b"missing"]);
        self.row("POST sources").signed(version.body(owner));
        let other = &self.world.callers[&OtherKey];
        let grants = "POST sources/{name}/grants";
        self.row(grants)
            .of("kept")
            .body(other.grant("kept", 5, &[other.key()], None))
            .only(&[]);
        let grant = owner.grant("kept", 5, &[server.submitter().key()], None);
        self.row(grants).of("kept").body(grant).or(&[409]);
        self.row("POST sources/{name}/wishes")
            .of("kept")
            .body(json!({}));
        self.row("DELETE sources/{name}/wishes").of("kept");

        let (job, id) = (self.world.job(), jobs["running"]);
        self.row("POST jobs").signed(job.body(owner));
        self.row("POST jobs/{id}/link")
            .of(id)
            .body(json!({"shared": true}));
        self.row("POST jobs/{id}/face")
            .of(id)
            .body(owner.listing(id, Shown::Progress));
        self.row("POST jobs/{id}/priority")
            .of(id)
            .body(json!({"priority": "high"}));
        self.row("POST jobs/{id}/appeals")
            .of(id)
            .body(json!({"tasks": [0]}));
        self.row("POST jobs/{id}/pause")
            .of(id)
            .body(json!({"paused": true}));
        let cancel = signed_cancel(owner, StandingJobId(id.0));
        self.row("POST jobs/{id}/cancel")
            .of(id)
            .body(cancel)
            .or(&[409]);
        // The owner is told to sign it.
        self.row("POST jobs/{id}/cancel")
            .of(jobs["rerun"])
            .unsigned(json!({}))
            .except(&[JobsWrite])
            .or(&[400]);

        let id = standing.id(server.chain);
        self.row("POST orders").signed(body(owner, standing));
        self.row("POST orders/{id}/cancel")
            .of(id)
            .body(signed_cancel(owner, id))
            .or(&[409]);
    }

    /// Only the owner shares inputs. An admin can stop that.
    fn input_readers(&mut self) {
        let id = self.world.jobs["shows its result"];
        let mut share = |readers: &str, refused: &[Caller]| {
            self.row("POST jobs/{id}/inputs")
                .of(id)
                .body(json!({"readers": readers}))
                .except(refused);
        };
        share("link", &[Admin]);
        share("everybody", &[Admin]);
        share("nobody", &[]);
    }

    fn projects(&mut self) {
        self.row("GET projects");
        self.row("GET projects/{name}").of("owls");
        self.row("GET projects/{name}/risk").of("owls");
        self.row("GET projects/{name}/nodes/{key}")
            .of("owls")
            .of("00".repeat(32));
        self.row("GET projects/{name}/card").of("owls");
        self.row("GET admin/projects");
        self.row("POST admin/projects/{name}/origins")
            .of("owls")
            .body(json!({"origin": "https://owls.example.org", "allowed": true}));
        self.row("PUT admin/projects/{name}/hidden")
            .of("owls")
            .body(json!({"hidden": false}));
        self.row("POST admin/projects/{name}/handover")
            .of("owls")
            .body(json!({"withdraw": {}}));
        let texts = json!({"title": "Bats", "by": "", "purpose": "Science"});
        self.row("POST projects/{name}")
            .of("bats")
            .body(json!({"create": texts}))
            .or(&[409]);
        for change in [
            json!({"edit": texts}),
            json!({"add_update": "News"}),
            json!({"remove_update": 1}),
            json!({"handover": {"withdraw": {}}}),
            json!({"delete": {}}),
        ] {
            self.row("POST projects/{name}")
                .of("owls")
                .body(change)
                .except(&[OtherKey]);
        }
    }

    fn sums(&mut self) {
        let sum = &self.world.sum;
        let (name, id) = (&sum.study.name, sum.open.id());
        self.row("GET helpers");
        self.row("GET studies");
        self.row("GET studies/{name}").of(name);
        self.row("GET studies/{name}/questions").of(name);
        self.row("GET questions/{id}").of(id);
        let study = sum.study.bytes().to_vec();
        self.row("POST studies").signed(PostStudy { study });
        let question = sum.open.question.bytes().to_vec();
        self.row("POST studies/{name}/questions")
            .of(name)
            .signed(PostQuestion { question });
        self.row("GET studies/{name}/contributors").of(name);
        self.row("POST studies/{name}/contributors")
            .of(name)
            .body(ChangeContributors::default());
        // Each key hears of its own report.
        self.row("GET questions/{id}/report").of(id);
        self.row("PUT questions/{id}/report")
            .of(id)
            .body("no report")
            .or(&[422]);
        self.row("GET questions/{id}/shares").of(id).or(&[409]);
        self.row("POST questions/{id}/close")
            .of(id)
            .body(json!({"without_total": true}));
    }

    fn withdrawals(&mut self) {
        let route = "POST programs/{program}/withdraw";
        let signed = withdrawal(&self.world.owner, "1.0.0", "a test");
        self.row(route).of("nothing@1.0.0").body(signed);
        self.row(route)
            .of("nothing@1.0.0")
            .unsigned(json!({"reason": "a test"}))
            .only(&[Admin]);
    }

    fn deletions(&mut self) {
        for target in [
            json!({"job": self.world.jobs["shared"]}),
            json!({"source": "outputs"}),
            json!({"key": self.world.owner.key()}),
        ] {
            self.row("POST deletions").body(target);
        }
        self.row("GET deletions/{id}").of(1);
    }

    fn invitations(&mut self) {
        self.row("GET admin/invitations");
        self.row("POST admin/invitations")
            .body(json!({"pool": "lab", "machines": 1, "expires_in_days": 1}));
        self.row("DELETE admin/invitations/{id}")
            .of("00".repeat(32))
            .or(&[404]);
        // Only the secret in the body counts.
        let node = self.world.volunteer.key.node_key();
        self.row("POST nodes/{key}/pools")
            .of(node)
            .body(json!({"secret": "none"}))
            .or(&[403]);
    }

    fn admins(&mut self) {
        let world = self.world;
        self.row("GET /metrics");
        self.row("GET admin/nodes/pairs");
        self.row("GET admin/nodes/connected");
        self.row("POST admin/nodes/trust")
            .body(json!({"nodes": [world.volunteer.key.node_key()], "hours": 1}));
        self.row("GET admin/pools");
        self.row("PUT admin/preload").body(json!({"programs": []}));
        for (part, body) in [
            ("trust", json!({"proven": true})),
            ("pools", json!({"pool": "lab", "member": true})),
            ("name", json!({"hidden": true})),
            ("ban", json!({"banned": true, "reason": "a test"})),
        ] {
            let row = self.row(&format!("PUT admin/nodes/{{key}}/{part}"));
            row.of(world.volunteer.key.node_key()).body(body);
        }
        self.admins_only();
    }

    fn admins_only(&mut self) {
        let world = self.world;
        let key = world.server.submitter().key();

        for (route, of, body) in [
            ("GET admin/audit", None, Value::Null),
            ("GET admin/health", None, Value::Null),
            ("GET admin/history", None, Value::Null),
            ("GET admin/requests", None, Value::Null),
            (
                "DELETE admin/requests/{key}",
                Some(world.callers[&Caller::Reader].key().to_string()),
                Value::Null,
            ),
            ("GET admin/keys", None, Value::Null),
            (
                "POST admin/keys/{key}/quota",
                Some(key.to_string()),
                json!({"waiting_tasks": "unlimited"}),
            ),
            (
                "POST admin/keys/{key}/cancel-jobs",
                Some(key.to_string()),
                Value::Null,
            ),
            ("POST admin/keys", None, json!({"key": key, "note": "new"})),
            (
                "DELETE admin/keys/{key}",
                Some(key.to_string()),
                Value::Null,
            ),
            (
                "PUT admin/keys/{key}/stolen",
                Some(key.to_string()),
                json!({"stolen": true}),
            ),
            ("GET admin/tokens", None, Value::Null),
            (
                "POST admin/tokens",
                None,
                json!({"name": "new", "scopes": ["admin"]}),
            ),
            (
                "DELETE admin/tokens/{id}",
                Some(world.spare_token.clone()),
                Value::Null,
            ),
            (
                "POST admin/tokens/{id}/revoke",
                Some(world.spare_token.clone()),
                json!({"recursive": true}),
            ),
            (
                "PUT admin/jobs/{id}/hidden",
                Some(world.jobs["hidden"].to_string()),
                json!({"hidden": false}),
            ),
            (
                "POST sources/{name}/take-down",
                Some("kept".to_owned()),
                json!({"reason": "a test"}),
            ),
        ] {
            let row = self.row(route).body(body);
            if let Some(of) = of {
                row.of(of);
            }
        }
        self.storage_nodes();
    }

    /// This server has no storage nodes to list or to change.
    fn storage_nodes(&mut self) {
        let none = &[400, 409, 422, 503];
        self.row("GET admin/storage").or(none);
        self.row("POST admin/storage")
            .body(json!({"url": "none"}))
            .or(none);
        self.row("DELETE admin/storage/{name}").of("s1").or(none);
        self.row("POST admin/ledger-keys")
            .body(json!({"referee": true}))
            .or(none);
        self.row("DELETE admin/storage-proposal").or(&[404]);
    }
}
