//! Speed of a browser that verifies a whole ledger. It is compared with two workers that only
//! verify signatures, which is the most that the browser's engine can do. Both are measured in one
//! browser, one after the other, because a busy machine slows both.

use crate::process::Server;
use crate::table::{Row, row};
use ::tests::browser::Browser;
use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use browser_worker::verifier::batch;
use serde::{Deserialize, Serialize};
use serde_json::json;
use shared::crypto::Signed;
use shared::ids::ChainId;
use shared::ledger::entry::kind_of;
use shared::ledger::entry::votes::votes_in;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::tiles::{FULL_WIDTH, TilePath, decode_bundle};
use std::path::Path;

/// Signatures in one order for a worker that only verifies signatures.
const BATCH: usize = 500;
/// Batches for each of the two workers, one after the other.
const BATCHES: u32 = 10;
/// Starts two workers at the same time, and returns how many ms they took for all batches.
const BARE: &str = "const [order, orders, done] = arguments;
    const bytes = Uint8Array.from(atob(order), char => char.charCodeAt(0));
    const start = () => new Promise((resolve, reject) => {
        const worker = new Worker(manyhandsAssets.verifier.script, {type: 'module'});
        worker.onerror = reject;
        worker.onmessage = () => resolve(worker);
    });
    const ask = worker => new Promise(resolve => {
        worker.onmessage = message => resolve(message.data.length / 32);
        worker.postMessage(bytes);
    });
    Promise.all([start(), start()]).then(async workers => {
        await Promise.all(workers.map(ask));
        const began = performance.now();
        const counts = await Promise.all(workers.map(async worker => {
            let count = 0;
            for (let at = 0; at < orders; at++) count += await ask(worker);
            return count;
        }));
        const ms = performance.now() - began;
        workers.forEach(worker => worker.terminate());
        done({ms, count: counts[0] + counts[1]});
    }).catch(error => done({error: String(error)}))";

/// Verifies the whole ledger, and returns every count of verified entries that the page showed, with
/// its time. The page itself records them, because each request from outside would take processor
/// time.
const WHOLE: &str = "const [done] = arguments;
    const moments = [];
    const watching = new MutationObserver(() => {
        const progress = document.querySelector('#whole-ledger progress');
        if (progress) {
            moments.push({count: progress.value, ms: performance.now()});
        } else {
            watching.disconnect();
            done(moments);
        }
    });
    const changes = {subtree: true, childList: true, characterData: true};
    watching.observe(document.querySelector('#whole-ledger'), changes);
    document.querySelector('#verify-whole').click();";

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct InBrowser {
    /// Certificates that the browser verifies each second, with every rule of the ledger.
    pub(crate) certificates_per_second: f64,
    /// Votes of these certificates. Each has a signature.
    pub(crate) signatures_per_second: f64,
    /// Signatures that two workers verify each second if they do nothing else.
    pub(crate) bare_signatures_per_second: f64,
    /// Votes as a part of these signatures, percent.
    pub(crate) of_the_limit_percent: f64,
}

impl InBrowser {
    pub(super) fn rows(&self) -> [Row; 4] {
        [
            row(
                "certificates verified, with every rule",
                self.certificates_per_second,
                "/s",
            ),
            row("their signatures", self.signatures_per_second, "/s"),
            row(
                "signatures when two workers do no more",
                self.bare_signatures_per_second,
                "/s",
            ),
            row("of this limit", self.of_the_limit_percent, "%"),
        ]
    }
}

/// Number of verified entries at a time of the page's clock.
#[derive(Debug, Deserialize)]
struct Moment {
    count: u32,
    ms: f64,
}

/// Contents of the ledger.
#[derive(Debug, Default)]
struct Content {
    certificates: u32,
    signatures: u32,
    /// Some of the signatures.
    sample: Vec<Signed>,
}

/// Verifies the ledger of the measurement before.
pub(super) async fn run(folder: &Path) -> Result<InBrowser> {
    let data = folder.join("embedded");
    let server = Server::serve(&data, &[]).await?;
    let url = format!("http://{}", server.address());
    let content = read(&url).await?;
    // Calls of the browser block, but this thread has nothing else to do.
    let figures = measure(&url, &content);
    server.stop().await?;
    figures
}

fn measure(url: &str, content: &Content) -> Result<InBrowser> {
    let browser = Browser::start();
    browser.open(&format!("{url}/ledger"));
    browser.until_text("#head-checked", "✓");
    let before = bare(&browser, content)?;
    let size = browser.number("#head-size");
    let moments = browser.script_async(WHOLE, &json!([]));
    let mut moments: Vec<Moment> = serde_json::from_value(moments)?;
    browser.until_has("#whole-verified");
    let after = bare(&browser, content)?;
    // The first and the last tenth do not count, because the workers are started in one and run out
    // of work in the other.
    moments.retain(|moment| (size / 10..=size / 10 * 9).contains(&moment.count));
    moments.dedup_by_key(|moment| moment.count);
    let [from, .., to] = moments.as_slice() else {
        bail!("the ledger is too short to be measured: use more --tasks");
    };
    let part = f64::from(to.count - from.count) / f64::from(size);
    let seconds = (to.ms - from.ms) / 1_000.0;
    let signatures_per_second = f64::from(content.signatures) * part / seconds;
    let bare_signatures_per_second = f64::midpoint(before, after);
    Ok(InBrowser {
        certificates_per_second: f64::from(content.certificates) * part / seconds,
        signatures_per_second,
        bare_signatures_per_second,
        of_the_limit_percent: 100.0 * signatures_per_second / bare_signatures_per_second,
    })
}

/// Signatures each second of two workers that only verify signatures.
fn bare(browser: &Browser, content: &Content) -> Result<f64> {
    let batch = BASE64_STANDARD.encode(batch(&content.sample));
    let answer = browser.script_async(BARE, &json!([batch, BATCHES]));
    let number = |name| answer.get(name).and_then(serde_json::Value::as_f64);
    let measured = number("count").zip(number("ms"));
    let (count, ms) = measured.with_context(|| format!("two verifiers: {answer}"))?;
    ensure!(count > 0.0, "no signature was good");
    Ok(count * 1_000.0 / ms)
}

/// Reads the ledger and counts its contents.
async fn read(url: &str) -> Result<Content> {
    let tls = platform::remote::tls::client_config(None)?;
    let http = reqwest::Client::builder()
        .tls_backend_preconfigured(tls)
        .no_proxy()
        .build()?;
    let get = async |path: String| -> Result<Vec<u8>> {
        let answer = http.get(format!("{url}/api/v1/ledger/{path}")).send();
        Ok(answer.await?.error_for_status()?.bytes().await?.to_vec())
    };
    let note = Note::parse(&get("checkpoint".to_owned()).await?)?;
    let checkpoint: Checkpoint = note.text().parse()?;
    let chain = ChainId::of_origin(&checkpoint.origin);
    let full = u64::from(FULL_WIDTH);
    let mut content = Content::default();
    for n in 0..checkpoint.size.div_ceil(full) {
        let width = u16::try_from((checkpoint.size - n * full).min(full))?;
        let bundle = get(TilePath::Entries { n, width }.to_string()).await?;
        for entry in decode_bundle(&bundle, width)? {
            let votes = votes_in(entry, chain);
            content.certificates += u32::from(kind_of(entry) == Some("Cert"));
            content.signatures += u32::try_from(votes.len())?;
            let missing = BATCH.saturating_sub(content.sample.len());
            content.sample.extend(votes.into_iter().take(missing));
        }
    }
    Ok(content)
}
