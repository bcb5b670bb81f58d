//! The table: for each route, requests and the callers that get an answer to them.

use super::super::standing_jobs::{body, signed_cancel};
use super::world::Caller::{
    self, Admin, InputsLink, JobsRead, JobsWrite, Link, MetricsRead, Nobody, NodesWrite, OtherKey,
    Owner, ProgramsWrite, Reader, ReaderExpired, ReaderTakenBack, RevokedKey,
};
use super::world::{CHUNK, COMMON, INPUT, NEXT_CHUNK, OLD_CHUNK, OUTPUT, World, large_output};
use serde::Serialize;
use serde_json::{Value, json};
use shared::api::programs::SignedNotes;
use shared::api::sums::{ChangeContributors, PostQuestion, PostStudy};
use shared::ids::{Digest, StandingJobId};
use shared::job::Shown;
use shared::program::notes::NotesStatement;
use std::fmt::Display;
use tests::downloads::WHEEL;
use tests::user::VersionBuilder;

pub(super) const KEYS: &[Caller] = &[
    Owner,
    OtherKey,
    RevokedKey,
    Reader,
    ReaderTakenBack,
    ReaderExpired,
];
/// Those who see all of the owner's things.
pub(super) const OWN: &[Caller] = &[Owner, JobsRead, Admin];
const LINKED: &[Caller] = &[Owner, JobsRead, Admin, Link, InputsLink];
const INPUT_READERS: &[Caller] = &[Owner, JobsRead, Admin, InputsLink];
const READERS: &[Caller] = &[Owner, JobsRead, Admin, Reader];
/// Those who may hand in what the owner has signed.
const WRITERS: &[Caller] = &[Owner, JobsWrite, Admin];
const NODE_ADMINS: &[Caller] = &[NodesWrite, Admin];

pub(super) struct Row {
    /// Method and path, as in the document.
    pub(super) route: String,
    /// What the request is about, for messages.
    pub(super) state: String,
    pub(super) target: String,
    /// JSON. A text is sent as bytes.
    pub(super) body: Value,
    /// Whether the body has the owner's signature.
    pub(super) is_signed: bool,
    /// Whether the request acts in the owner's name, whoever sends it.
    pub(super) is_for_owner: bool,
    pub(super) allowed: Vec<Caller>,
    /// Whether the owner has chosen to show this to everybody.
    pub(super) is_public: bool,
    /// Errors that these callers may get, which have nothing to do with who they are.
    pub(super) otherwise: &'static [u16],
}

impl Row {
    /// Fills in the next parameter of the path.
    fn of(&mut self, value: impl Display) -> &mut Self {
        let (open, close) = (
            self.target.find('{').unwrap(),
            self.target.find('}').unwrap(),
        );
        self.target.replace_range(open..=close, &value.to_string());
        self
    }

    fn query(&mut self, query: &str) -> &mut Self {
        self.target = format!("{}?{query}", self.target);
        self
    }

    fn body(&mut self, body: impl Serialize) -> &mut Self {
        self.body = serde_json::to_value(body).unwrap();
        self
    }

    fn signed(&mut self, body: impl Serialize) -> &mut Self {
        self.is_signed = true;
        self.for_owner().body(body)
    }

    fn for_owner(&mut self) -> &mut Self {
        self.is_for_owner = true;
        self
    }

    fn or(&mut self, statuses: &'static [u16]) {
        self.otherwise = statuses;
    }
}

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
    table.invitations();
    table.deletions();
    table.rows
}

impl Table<'_> {
    fn row(&mut self, route: &str, allowed: &[Caller]) -> &mut Row {
        self.rows.push(Row {
            route: route.to_owned(),
            state: self.state.clone(),
            target: route.split_once(' ').unwrap().1.to_owned(),
            body: Value::Null,
            is_signed: false,
            is_for_owner: false,
            allowed: allowed.to_vec(),
            is_public: matches!(self.state.as_str(), "shows its result" | "shows its inputs"),
            otherwise: &[],
        });
        self.rows.last_mut().unwrap()
    }

    /// A row for all callers.
    fn open(&mut self, route: &str) -> &mut Row {
        let all: Vec<Caller> = self.world.callers.keys().copied().collect();
        self.row(route, &all)
    }

    fn blob(&mut self, bytes: &[u8], query: &str, allowed: &[Caller]) {
        let row = self.row("GET blobs/{sha256}", allowed);
        row.state = format!("{}, {} bytes", row.state, bytes.len());
        row.of(Digest::of(bytes)).query(query);
    }

    fn jobs(&mut self) {
        let visitors = [
            KEYS,
            LINKED,
            &[Nobody, Caller::LinkTakenBack, Caller::InputsLinkTakenBack],
        ]
        .concat();
        let owner = self.world.owner.key();
        self.row("GET keys/{key}/reusable", OWN).of(owner);
        for (&state, id) in &self.world.jobs {
            state.clone_into(&mut self.state);
            let (result, progress) = match state {
                "shared" => (LINKED, LINKED),
                "shows its progress" => (OWN, visitors.as_slice()),
                "shows its result" | "shows its inputs" => {
                    (visitors.as_slice(), visitors.as_slice())
                }
                _ => (OWN, OWN),
            };
            let inputs = match state {
                "shared" => INPUT_READERS,
                "shows its inputs" => visitors.as_slice(),
                _ => OWN,
            };
            self.row("GET jobs/{id}", result).of(id);
            self.row("GET jobs/{id}/results", result).of(id);
            self.row("GET jobs/{id}/doubts", result).of(id);
            self.row("GET jobs/{id}/progress", progress).of(id);
            self.row("GET jobs/{id}/picture", result).of(id);
            self.row("GET jobs/{id}/proof", result).of(id);
            for part in ["events", "failures", "feed", "tasks", "warnings"] {
                self.row(&format!("GET jobs/{{id}}/{part}"), OWN).of(id);
            }
            self.row("GET jobs/{id}/tasks/{task}", OWN).of(id).of(0);
            self.row("GET jobs/{id}/tasks/{task}/log", OWN).of(id).of(0);
            self.row("GET jobs/{id}/link", &[Owner, Admin]).of(id);
            self.row("GET jobs/{id}/inputs", &[Owner, Admin]).of(id);
            self.blob(COMMON, &format!("job={id}"), result);
            self.blob(INPUT, &format!("job={id}"), inputs);
        }
    }

    fn blobs(&mut self) {
        let world = self.world;
        let (large, leaves, list) = (large_output(), world.job().leaves, world.kept.list());
        "by its hash alone".clone_into(&mut self.state);
        for blob in [INPUT, COMMON, OUTPUT, CHUNK, &large, &leaves, &list] {
            self.blob(blob, "", OWN);
        }
        let job = |state: &str| format!("job={}", world.jobs[state]);
        let source = |name: &str| format!("source={name}");
        for (blob, query, allowed) in [
            (large.as_slice(), job("shared"), LINKED),
            (&leaves, job("shared"), LINKED),
            (CHUNK, job("shared"), OWN),
            (CHUNK, job("shows its inputs"), OWN),
            (&large, job("shows its progress"), OWN),
            (&leaves, job("shows its progress"), OWN),
            (&list, job("run of a standing job"), OWN),
            (CHUNK, source("kept"), READERS),
            (&list, source("kept"), READERS),
            (INPUT, source("kept"), &[]),
            (COMMON, source("kept"), &[]),
            (OLD_CHUNK, source("kept"), &[]),
            (OLD_CHUNK, source("kept@1"), &[]),
            (NEXT_CHUNK, source("kept"), &[]),
            (NEXT_CHUNK, source("kept@3"), &[]),
            (CHUNK, source("removed"), &[]),
            (CHUNK, source("removed@1"), &[]),
            (OUTPUT, source("outputs"), READERS),
            (COMMON, source("outputs"), READERS),
            (CHUNK, source("outputs"), &[]),
        ] {
            self.state.clone_from(&query);
            self.blob(blob, &query, allowed);
        }
        let as_module = format!("{}.wasm", Digest::of(INPUT));
        self.row("GET programs/{program}", &[]).of(as_module);
    }

    fn sources(&mut self) {
        for (name, readers) in [("kept", READERS), ("outputs", READERS), ("removed", &[])] {
            name.clone_into(&mut self.state);
            self.open("GET sources/{source}").of(name);
            for part in ["chain", "jobs", "readers", "versions"] {
                self.open(&format!("GET sources/{{name}}/{part}")).of(name);
            }
            self.row("GET sources/{name}/access", &[KEYS, OWN].concat())
                .of(name);
            self.row("GET sources/{name}/events", readers).of(name);
            self.row("GET sources/{name}/wishes", OWN).of(name);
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
            self.open(&format!("GET {path}"));
        }
        self.open("GET /readyz").or(&[503]);
        self.open("GET /downloads/{name}").of(WHEEL);
        self.row("GET /downloads/{name}", &[]).of("SHA256SUMS");
        self.open("GET programs").query("kind=policy");
        self.open("GET programs/{program}").of("nothing");
        let posters = [Owner, OtherKey, JobsWrite, Admin];
        self.row("GET programs/{program}/volunteers", &posters)
            .of("anybody");
        self.open("GET orders/{id}")
            .of(world.standing.id(world.server.chain));
        let node = world.volunteer.key.node_key();
        self.open("GET nodes/{key}").of(node);
        self.open("GET nodes/{key}/jobs").of(node);
        // Only the volunteer's signature in the body counts.
        let unsigned = json!({"statement": "AAAA"});
        for part in ["name", "team", "account"] {
            self.open(&format!("POST nodes/{{key}}/{part}"))
                .of(node)
                .body(&unsigned)
                .or(&[400]);
        }
        // The id is what lets somebody in.
        self.open("GET accounts/{id}").of("00".repeat(32));
        self.open("GET teams/{id}").of("00".repeat(16)).or(&[404]);
        // `cluster::sources` searches the ledger of real storage nodes for private data.
        for part in ["blocks", "checkpoint", "evidence", "policy", "restored"] {
            self.open(&format!("GET ledger/{part}")).or(&[404]);
        }
        for part in [
            "blocks/{height}",
            "certificates/{height}",
            "entries/{index}",
            "proof/{index}",
            "tile/{path}",
        ] {
            self.open(&format!("GET ledger/{part}"))
                .of(0)
                .or(&[400, 404]);
        }
        let hash = format!("hash={}", Digest::of(INPUT));
        self.open("GET ledger/find").query(&hash).or(&[404]);
        self.open("GET ledger/nodes/{key}")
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
        self.row("GET jobs", &[KEYS, OWN].concat());
        self.row("GET orders", &[KEYS, OWN].concat());
        self.row("GET keys/{key}/usage", OWN).of(owner.key());
        self.row("GET posting", &[KEYS, WRITERS, &[Nobody]].concat());
        self.row("POST posting", &[Owner, OtherKey])
            .body(json!({"code": "wrong"}));
        self.row("POST posting/requests", KEYS)
            .body(json!({"note": "me"}));
        let posters = [Owner, OtherKey, JobsWrite, ProgramsWrite, Admin];
        let upload = self
            .row("PUT blobs/{sha256}", &posters)
            .of(Digest::of(b"new"));
        upload
            .query(&format!("submitter_key={}", owner.key()))
            .for_owner()
            .body("new");
        self.row("POST blobs", &[Owner, OtherKey, JobsWrite, Admin])
            .query(&format!("submitter_key={}", owner.key()))
            .for_owner()
            .body("\0\0\0\u{3}new");

        self.row("POST programs", &[Owner, ProgramsWrite, Admin])
            .signed(owner.publication(program));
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
        let publishers = [Owner, OtherKey, ProgramsWrite, Admin];
        self.row("POST programs/{program}/notes", &publishers)
            .of("nothing@1.0.0")
            .for_owner()
            .body(notes);

        let version = VersionBuilder::first("new", &[b"missing"]);
        self.row("POST sources", WRITERS)
            .signed(version.body(owner));
        let other = &self.world.callers[&OtherKey];
        let grants = "POST sources/{name}/grants";
        self.row(grants, &[])
            .of("kept")
            .body(other.grant("kept", 5, &[other.key()], None));
        let grant = owner.grant("kept", 5, &[server.submitter().key()], None);
        self.row(grants, &[WRITERS, &[OtherKey]].concat())
            .of("kept")
            .for_owner()
            .body(grant)
            .or(&[409]);
        self.row("POST sources/{name}/wishes", KEYS)
            .of("kept")
            .body(json!({}));
        self.row("DELETE sources/{name}/wishes", &[Owner, Admin])
            .of("kept");

        let (job, id) = (self.world.job(), jobs["running"]);
        self.row("POST jobs", WRITERS).signed(job.body(owner));
        self.row("POST jobs/{id}/link", &[Owner, Admin])
            .of(id)
            .body(json!({"shared": true}));
        self.row("POST jobs/{id}/face", WRITERS)
            .of(id)
            .for_owner()
            .body(owner.listing(id, Shown::Progress));
        self.row("POST jobs/{id}/priority", &[Owner, Admin])
            .of(id)
            .body(json!({"priority": "high"}));
        self.row("POST jobs/{id}/appeals", &[Owner, Admin])
            .of(id)
            .body(json!({"tasks": [0]}));
        self.row("POST jobs/{id}/pause", &[Owner, Admin])
            .of(id)
            .body(json!({"paused": true}));
        let cancel = signed_cancel(owner, StandingJobId(id.0));
        self.row("POST jobs/{id}/cancel", WRITERS)
            .of(id)
            .for_owner()
            .body(cancel)
            .or(&[409]);
        // The owner is told to sign it.
        self.row("POST jobs/{id}/cancel", &[Owner, Admin])
            .of(jobs["rerun"])
            .body(json!({}))
            .or(&[400]);

        let id = standing.id(server.chain);
        self.row("POST orders", WRITERS)
            .signed(body(owner, standing));
        self.row("POST orders/{id}/cancel", WRITERS)
            .of(id)
            .for_owner()
            .body(signed_cancel(owner, id))
            .or(&[409]);
    }

    /// Only the owner shares inputs. An admin can stop that.
    fn input_readers(&mut self) {
        let id = self.world.jobs["shows its result"];
        for (readers, allowed) in [
            ("link", [Owner].as_slice()),
            ("everybody", &[Owner]),
            ("nobody", &[Owner, Admin]),
        ] {
            self.row("POST jobs/{id}/inputs", allowed)
                .of(id)
                .body(json!({"readers": readers}));
        }
    }

    fn projects(&mut self) {
        self.open("GET projects");
        self.open("GET projects/{name}").of("owls");
        self.open("GET projects/{name}/risk").of("owls");
        self.row("GET admin/projects", &[Admin]);
        self.row("PUT admin/projects/{name}/hidden", &[Admin])
            .of("owls")
            .body(json!({"hidden": false}));
        self.row("POST admin/projects/{name}/handover", &[Admin])
            .of("owls")
            .body(json!({"withdraw": {}}));
        let texts = json!({"title": "Bats", "by": "", "purpose": "Science"});
        self.row("POST projects/{name}", &[Owner, OtherKey])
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
            self.row("POST projects/{name}", &[Owner])
                .of("owls")
                .body(change);
        }
    }

    fn sums(&mut self) {
        let sum = &self.world.sum;
        let (name, id) = (&sum.study.name, sum.open.id());
        self.open("GET helpers");
        self.open("GET studies");
        self.open("GET studies/{name}").of(name);
        self.open("GET studies/{name}/questions").of(name);
        self.open("GET questions/{id}").of(id);
        let study = sum.study.bytes().to_vec();
        self.row("POST studies", WRITERS)
            .signed(PostStudy { study });
        let question = sum.open.question.bytes().to_vec();
        self.row("POST studies/{name}/questions", WRITERS)
            .of(name)
            .signed(PostQuestion { question });
        self.row("GET studies/{name}/contributors", &[Owner])
            .of(name);
        self.row("POST studies/{name}/contributors", &[Owner])
            .of(name)
            .body(ChangeContributors::default());
        // Each key hears of its own report.
        self.row("GET questions/{id}/report", KEYS).of(id);
        self.row("PUT questions/{id}/report", &[Reader])
            .of(id)
            .body("no report")
            .or(&[422]);
        self.row("GET questions/{id}/shares", &[Owner])
            .of(id)
            .or(&[409]);
        self.row("POST questions/{id}/close", &[Owner])
            .of(id)
            .body(json!({"without_total": true}));
    }

    fn deletions(&mut self) {
        for target in [
            json!({"job": self.world.jobs["shared"]}),
            json!({"source": "outputs"}),
            json!({"key": self.world.owner.key()}),
        ] {
            self.row("POST deletions", &[Owner, Admin]).body(target);
        }
        self.row("GET deletions/{id}", &[Owner, Admin]).of(1);
    }

    fn invitations(&mut self) {
        self.row("GET admin/invitations", NODE_ADMINS);
        self.row("POST admin/invitations", NODE_ADMINS)
            .body(json!({"pool": "lab", "machines": 1, "expires_in_days": 1}));
        self.row("DELETE admin/invitations/{id}", NODE_ADMINS)
            .of("00".repeat(32))
            .or(&[404]);
        // Only the secret in the body counts.
        let node = self.world.volunteer.key.node_key();
        self.open("POST nodes/{key}/pools")
            .of(node)
            .body(json!({"secret": "none"}))
            .or(&[403]);
    }

    fn admins(&mut self) {
        let world = self.world;
        self.row("GET /metrics", &[MetricsRead, Admin]);
        self.row("GET admin/nodes/pairs", NODE_ADMINS);
        self.row("GET admin/nodes/connected", NODE_ADMINS);
        self.row("POST admin/nodes/trust", NODE_ADMINS)
            .body(json!({"nodes": [world.volunteer.key.node_key()], "hours": 1}));
        self.row("GET admin/pools", NODE_ADMINS);
        self.row("PUT admin/preload", &[Admin])
            .body(json!({"programs": []}));
        for (part, body) in [
            ("trust", json!({"proven": true})),
            ("pools", json!({"pool": "lab", "member": true})),
            ("name", json!({"hidden": true})),
            ("ban", json!({"banned": true, "reason": "a test"})),
        ] {
            let row = self.row(&format!("PUT admin/nodes/{{key}}/{part}"), NODE_ADMINS);
            row.of(world.volunteer.key.node_key()).body(body);
        }
        self.admins_only();
    }

    fn admins_only(&mut self) {
        let world = self.world;
        let key = world.server.submitter().key();
        let reason = json!({"reason": "a test"});
        for (route, of, body) in [
            ("GET admin/audit", None, Value::Null),
            ("GET admin/health", None, Value::Null),
            ("GET admin/history", None, Value::Null),
            ("GET admin/requests", None, Value::Null),
            (
                "DELETE admin/requests/{key}",
                Some(world.callers[&Reader].key().to_string()),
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
                reason.clone(),
            ),
            (
                "POST programs/{program}/withdraw",
                Some("nothing@1.0.0".to_owned()),
                reason,
            ),
        ] {
            let row = self.row(route, &[Admin]).body(body);
            if let Some(of) = of {
                row.of(of);
            }
        }
        self.storage_nodes();
    }

    /// This server has no storage nodes to list or to change.
    fn storage_nodes(&mut self) {
        let none = &[400, 409, 422, 503];
        self.row("GET admin/storage", &[Admin]).or(none);
        self.row("POST admin/storage", &[Admin])
            .body(json!({"url": "none"}))
            .or(none);
        self.row("DELETE admin/storage/{name}", &[Admin])
            .of("s1")
            .or(none);
        self.row("POST admin/ledger-keys", &[Admin])
            .body(json!({"referee": true}))
            .or(none);
        self.row("DELETE admin/storage-proposal", &[Admin])
            .or(&[404]);
    }
}
