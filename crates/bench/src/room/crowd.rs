//! Who volunteers, when, and whom the operator trusts.

use super::scenarios::{Crowd, Scenario};
use super::stand_in::{self, Visitor};
use super::{Room, user};
use crate::chance::Chance;
use anyhow::{Context as _, Result};
use futures_util::TryStreamExt as _;
use futures_util::stream::FuturesUnordered;
use shared::api::nodes::NodeView;
use shared::crypto::SecretKey;
use std::net::Ipv4Addr;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const LAPTOPS: u16 = 30;
/// Median and mean of a visit on the open web, whose length is lognormal.
const MEDIAN_VISIT_S: f64 = 133.0;
const MEAN_VISIT_S: f64 = 410.0;
/// Enough visitors for four hours.
const VISITORS: u16 = 1_100;
/// Timeout for joining and preloading.
const TIMEOUT: Duration = Duration::from_mins(10);

/// Runs the volunteers.
pub(super) async fn attend(room: &Room) -> Result<()> {
    let mut visitors = visitors(&room.scenario);
    if room.scenario.crowd == Crowd::Late {
        // An operator can trust only volunteers that have been there before.
        tokio::select! {
            left = visit_all(room, &visitors) => left?,
            () = room.until(|log| log.is_gathered) => room.log.borrow_mut().loads.clear(),
        }
        for visitor in &mut visitors {
            visitor.arrives_s = visitor.number.into();
        }
    }
    match room.scenario.crowd {
        Crowd::Late => {
            room.until(|log| log.maps.iter().any(|map| map.posted.is_some()))
                .await;
        }
        Crowd::Web => room.until(|log| !log.maps.is_empty()).await,
        Crowd::Nobody => std::future::pending().await,
        Crowd::Steady | Crowd::Mixed => {}
    }
    visit_all(room, &visitors).await
}

async fn visit_all(room: &Room, visitors: &[Visitor]) -> Result<()> {
    let visits = visitors
        .iter()
        .map(|visitor| stand_in::visit(room, visitor));
    visits.collect::<FuturesUnordered<_>>().try_collect().await
}

/// Waits until the room is ready for the job, and trusts whom the scenario trusts.
pub(super) async fn gather(room: &Room) -> Result<()> {
    let scenario = &room.scenario;
    if !matches!(scenario.crowd, Crowd::Web | Crowd::Nobody) {
        let ready = timeout(TIMEOUT, all_are_ready(room)).await;
        ready.context("the volunteers are not ready")??;
    }
    for visitor in visitors(scenario).iter().take(scenario.proven.into()) {
        user::operate(
            room,
            &["node", "trust", &visitor.key.node_key().to_string()],
        )
        .await?;
    }
    if scenario.trusted {
        user::operate(room, &["node", "trust-room", "--hours=3", "--yes"]).await?;
    }
    room.log.borrow_mut().is_gathered = true;
    Ok(())
}

async fn all_are_ready(room: &Room) -> Result<()> {
    let count = LAPTOPS + room.scenario.phones;
    room.until(|log| log.preloaded == count).await;
    loop {
        let listed = user::operate(room, &["node", "list", "--json"]).await?;
        if serde_json::from_slice::<Vec<NodeView>>(&listed)?.len() == usize::from(count) {
            return Ok(());
        }
        sleep(Duration::from_secs(1)).await;
    }
}

fn visitors(scenario: &Scenario) -> Vec<Visitor> {
    let mut chance = Chance::new(scenario.seed);
    let is_web = scenario.crowd == Crowd::Web;
    let count = if is_web {
        VISITORS
    } else {
        LAPTOPS + scenario.phones
    };
    let graded = |number: u16| 4_f64.powf(f64::from(number) / f64::from(LAPTOPS - 1));
    let mean = (0..LAPTOPS).map(graded).sum::<f64>() / f64::from(LAPTOPS);
    let variance = 2.0 * (MEAN_VISIT_S / MEDIAN_VISIT_S).ln();
    let mut arrives_s = 0.0;
    let visitor = |number: u16| {
        let mut stays_s = chance.around(MEDIAN_VISIT_S, variance.sqrt());
        if number < LAPTOPS {
            // The rest of a visit that is under way. Long visits are more likely to be.
            stays_s *= variance.exp() * chance.part();
        } else if is_web {
            arrives_s += chance.wait(MEAN_VISIT_S / f64::from(LAPTOPS));
        }
        let [high, low] = if is_web { number + 256 } else { 0 }.to_be_bytes();
        let is_phone = !is_web && number >= LAPTOPS;
        Visitor {
            number,
            key: SecretKey::from_seed(&chance.seed()),
            address: Ipv4Addr::new(127, high, low, 1),
            is_phone,
            speed: match scenario.crowd {
                _ if is_phone => 0.2,
                Crowd::Mixed => graded(number) / mean,
                _ => 0.97 + 0.06 * chance.part(),
            },
            arrives_s,
            stays_s: is_web.then_some(1.0 + stays_s),
        }
    };
    (0..count).map(visitor).collect()
}
