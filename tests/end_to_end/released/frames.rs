//! Frames between released volunteers and coordinators are still read and written in the same way.

use serde::Serialize;
use serde::de::DeserializeOwned;
use shared::ids::to_hex;
use shared::volunteer::protocol::{ToCoordinator, ToNode, decode, encode};
use std::fmt::Debug;

/// Each line: the type, the frame in hex, and how the released version printed the message.
const RELEASED: &str = include_str!("../../released/frames.txt");

fn bytes(hex: &str) -> Vec<u8> {
    let digits = hex.as_bytes().chunks(2).map(std::str::from_utf8);
    let byte = |pair: Result<&str, _>| u8::from_str_radix(pair.unwrap(), 16).unwrap();
    digits.map(byte).collect()
}

fn check<T: Serialize + DeserializeOwned + Debug>(hex: &str, meaning: &str) {
    let message: T = decode(&bytes(hex)).unwrap_or_else(|error| panic!("{meaning}: {error}"));
    // Without this, two variants of the same shape could change places.
    // An assignment has one more field now, which is false in every released frame.
    let printed = format!("{message:?}").replace(", files: false }", " }");
    assert_eq!(printed, meaning);
    assert_eq!(to_hex(&encode(&message)), hex, "{meaning}");
}

#[test]
fn released_frames_mean_the_same_and_are_written_to_the_same_bytes() {
    let mut frames = 0;
    for line in RELEASED.lines() {
        let mut parts = line.splitn(3, ' ');
        let (receiver, hex, meaning) = (
            parts.next().unwrap(),
            parts.next().unwrap(),
            parts.next().unwrap(),
        );
        match receiver {
            "ToNode" => check::<ToNode>(hex, meaning),
            "ToCoordinator" => check::<ToCoordinator>(hex, meaning),
            other => panic!("no frame goes to {other}"),
        }
        frames += 1;
    }
    assert_eq!(frames, 47);
}
