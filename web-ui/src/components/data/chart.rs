//! Chart of a published table that everybody may read.

use super::facts::is_for_everybody;
use crate::api;
use crate::texts::use_texts;
use page_protocol::curve::Curve;
use shared::api::routes;
use shared::api::sources::VersionView;
use shared::ids::{Digest, SourceId};
use shared::job::leaf::{Leaf, decode_chunk_list};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Chunks that are read. The last one may have only a few rows.
const CHUNKS: usize = 2;
/// Largest chunk that is read only to draw it, bytes. By default, chunks are not larger.
const MAX_CHUNK_BYTES: u64 = 1 << 20;
/// Maximum number of chunks of a version that is drawn: each makes its list 40 bytes longer.
const MAX_CHUNKS: u32 = 10_000;

#[derive(Properties, PartialEq)]
pub(crate) struct ChartProps {
    pub(crate) version: VersionView,
}

/// Shows nothing until the data is there, and if it is no table with numbers.
#[component]
pub(crate) fn Chart(ChartProps { version }: &ChartProps) -> Html {
    let texts = use_texts();
    let Some(curve) = use_curve(version) else {
        return Html::default();
    };
    let column = curve.column.as_str();
    let caption = texts.say_with(
        "data-chart",
        [("column", column.into()), ("rows", curve.rows.into())],
    );
    let [lowest, highest] = curve.range;
    let range = texts.say_with(
        "data-chart-range",
        [
            ("column", column.into()),
            ("lowest", lowest.into()),
            ("highest", highest.into()),
        ],
    );
    let path = curve.path();
    let area = format!("{path}L400 100L0 100z");
    html! {
        <figure class="charted">
            <figcaption class="note">{ caption }</figcaption>
            <svg class="chart" viewBox="0 0 400 100" preserveAspectRatio="none" role="img" aria-label={range}>
                <path class="area" d={area} />
                <path class="curve" d={path} />
            </svg>
            <div class="axis-text" aria-hidden="true">{ for curve.ends.iter().map(|end| html! { <span>{ end }</span> }) }</div>
        </figure>
    }
}

/// A version whose rows can be drawn.
#[derive(Clone, PartialEq)]
struct Table {
    source_id: SourceId,
    /// SHA-256 of the list of chunks.
    list: Digest,
}

impl Table {
    fn of(version: &VersionView) -> Option<Self> {
        let is_table = version.split.starts_with("csv:");
        let is_small = (1..=MAX_CHUNKS).contains(&version.chunk_count);
        (is_table && is_small && is_for_everybody(version)).then_some(Self {
            source_id: version.source_id,
            list: version.leaves_sha256,
        })
    }

    /// Reads the last chunks. Nothing depends on the chart, so they are not verified.
    async fn curve(&self) -> Option<Curve> {
        let list = self.blob(self.list).await?;
        let start = list.len().saturating_sub(CHUNKS * Leaf::CHUNK_LEN);
        let mut table = Vec::new();
        for leaf in decode_chunk_list(list.get(start..)?).ok()? {
            let Leaf::Chunk { sha256, len } = leaf else {
                return None;
            };
            if len > MAX_CHUNK_BYTES {
                return None;
            }
            table.extend(self.blob(sha256).await?);
        }
        Curve::of_table(&String::from_utf8_lossy(&table))
    }

    async fn blob(&self, sha256: Digest) -> Option<Vec<u8>> {
        api::bytes(&routes::blob(sha256).source(self.source_id)).await
    }
}

/// The newest rows of a version, once they were read.
#[hook]
fn use_curve(version: &VersionView) -> Option<Rc<Curve>> {
    let curve = use_state_eq(|| None::<Rc<Curve>>);
    let setter = curve.setter();
    use_effect_with(Table::of(version), move |table| {
        let is_shown = Rc::new(Cell::new(true));
        let (table, shown) = (table.clone(), is_shown.clone());
        spawn_local(async move {
            let found = match &table {
                Some(table) => table.curve().await,
                None => None,
            };
            if shown.get() {
                setter.set(found.map(Rc::new));
            }
        });
        move || is_shown.set(false)
    });
    (*curve).clone()
}
