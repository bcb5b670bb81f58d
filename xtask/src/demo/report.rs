//! Summary of the demo: the job, the volunteers' records, the most frequent words.

use super::server::Server;
use super::{FinishedJob, words};
use crate::json;
use anyhow::{Context as _, Result};
use serde_json::{Deserializer, Value};

const WORDS_SHOWN: usize = 10;
/// Hex digits of a key that are shown.
const KEY_SHOWN: usize = 12;

/// The job after its end: the last object that `job submit --wait --json` printed.
pub(super) fn finished_job(printed: &str) -> Result<Value> {
    let values = Deserializer::from_str(printed).into_iter::<Value>();
    let jobs = values
        .flatten()
        .filter(|value| json::text(value, "/job_id").is_ok());
    jobs.last().context("job submit printed no job_id")
}

pub(super) fn print(server: &Server, counted: &FinishedJob) -> Result<()> {
    let job = &counted.job;
    println!("job:           {}", json::text(job, "/job_id")?);
    println!("tasks:         {}", json::number(job, "/task_count")?);
    println!("votes:         {}", json::number(job, "/votes")?);
    println!("recomputed:    {}", json::number(job, "/recomputed/tasks")?);
    println!("time:          {:.1} s", counted.time.as_secs_f64());
    println!("volunteers:");
    for node in json::list(&server.json("/api/v1/nodes")?, "/items")? {
        println!("  {}", node_line(node)?);
    }
    println!("most frequent words:");
    for (word, count) in words::most_frequent(&counted.output, WORDS_SHOWN)? {
        println!("  {count:>9}  {word}");
    }
    Ok(())
}

fn node_line(node: &Value) -> Result<String> {
    let key = json::text(node, "/node_key")?;
    let key = key.get(..KEY_SHOWN).unwrap_or(key);
    let accepted = json::number(node, "/record/accepted")?;
    let outvoted = json::number(node, "/record/outvoted")?;
    let banned = match json::text(node, "/standing/ban_reason") {
        Ok(reason) => format!("; banned: {reason}"),
        Err(_) => String::new(),
    };
    Ok(format!(
        "{key}…  {accepted} votes accepted, {outvoted} refuted{banned}"
    ))
}
