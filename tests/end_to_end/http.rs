//! Tests of the HTTP API as a client sees it: a real server, a real database, real requests.

/// Writes each function as two tests: `sqlite::name` and `postgres::name`.
macro_rules! on_both_databases {
    ($(async fn $name:ident($server:ident) $body:block)*) => {
        $(async fn $name($server: tests::server::TestServer) $body)*

        mod sqlite {
            $(#[tokio::test]
            async fn $name() {
                super::$name(tests::server::TestServer::start().await).await;
            })*
        }

        mod postgres {
            $(#[tokio::test]
            async fn $name() {
                let server = tests::server::TestServer::builder().on_postgres();
                super::$name(server.start().await).await;
            })*
        }
    };
}

mod access;
mod accounts;
mod admin;
mod auth;
mod blobs;
mod doubts;
mod downloads;
mod edits;
mod errors;
mod events;
mod expiry;
mod failures;
mod feed;
mod files;
mod guards;
mod held;
mod invitations;
mod jobs;
mod long_lists;
mod named_hashes;
mod names;
mod notes;
mod openapi;
mod origins;
mod pictures;
mod policies;
mod posting;
mod priorities;
mod profile;
mod programs;
mod progress;
mod projects;
mod public;
mod public_jobs;
mod reader_limits;
mod results;
mod revoked;
mod rewriting;
mod room;
mod route_table;
mod showing;
mod source_events;
mod source_jobs;
mod source_readers;
mod source_shown;
mod sources;
mod standing_behind;
mod standing_ends;
mod standing_jobs;
mod standing_outputs;
mod standing_runs;
mod standing_writers;
mod stored_data;
mod submit;
mod subset;
mod sums;
mod table_lock;
mod teams;
pub(crate) mod unknown_values;
