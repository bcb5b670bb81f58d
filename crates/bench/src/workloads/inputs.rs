//! Synthetic inputs of the tools. Each is the same in every run.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng as _, SeedableRng as _};
use serde_json::{Map, json};
use std::sync::LazyLock;

const CHROMOSOME_BASES: usize = 4_000_000;
const READ_BASES: usize = 5_000;

static GENOME: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let mut random = ChaCha8Rng::seed_from_u64(0);
    let words = std::iter::repeat_with(|| random.next_u64().to_le_bytes());
    words
        .flatten()
        .take(12 * CHROMOSOME_BASES)
        .map(|byte| base(byte.into()))
        .collect()
});

/// A function that draws numbers below its argument.
fn random(seed: u64) -> impl FnMut(usize) -> usize {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    move |end| random.next_u32() as usize % end
}

const fn base(number: usize) -> u8 {
    match number % 4 {
        0 => b'A',
        1 => b'C',
        2 => b'G',
        _ => b'T',
    }
}

fn lines(lines: impl Iterator<Item = String>) -> String {
    lines.map(|line| line + "\n").collect()
}

fn fasta(sequences: impl Iterator<Item = Vec<u8>>) -> String {
    let numbered = sequences.enumerate();
    lines(
        numbered.map(|(number, bases)| format!(">s{number}\n{}", String::from_utf8_lossy(&bases))),
    )
}

/// A genome of 48 MB.
pub(super) fn reference() -> String {
    fasta(GENOME.chunks(CHROMOSOME_BASES).map(<[u8]>::to_vec))
}

/// Pieces of that genome, in which 6 % of the bases are left out, drawn anew or doubled.
pub(super) fn reads(seed: u64) -> String {
    let mut below = random(seed);
    fasta((0..2_000).map(|_| {
        let mut read = Vec::new();
        for &right in GENOME
            .iter()
            .skip(below(GENOME.len() - READ_BASES))
            .take(READ_BASES)
        {
            match below(50) {
                0 => {}
                1 => read.push(base(below(4))),
                2 => read.extend([right, right]),
                _ => read.push(right),
            }
        }
        read
    }))
}

/// A scatter plot with labels.
pub(super) fn drawing(seed: u64) -> String {
    let mut below = random(seed);
    let points = lines((0..4_000).map(|number| {
        let (x, y, colour) = (below(2_000), below(2_000), below(1 << 24));
        format!("<circle cx='{x}' cy='{y}' r='30' fill='#{colour:06x}'/><text x='{x}' y='{y}'>Point {number}</text>")
    }));
    format!(
        "<svg xmlns='http://www.w3.org/2000/svg' width='2000' height='2000' font-family='DejaVu Sans'>\
         <rect width='2000' height='2000' fill='white'/>{points}</svg>"
    )
}

/// A ring of look-up tables and flip-flops, in the format of Yosys's `write_json`.
pub(super) fn circuit() -> String {
    const CELLS: usize = 1_500;
    const CLOCK: usize = 2;
    let mut below = random(0);
    let stored = |cell: usize| 3 + cell % CELLS;
    let mut cells = Map::new();
    for cell in 0..CELLS {
        let [i0, i1, i2, i3] = [0, 10, 20, 30].map(|far| [stored(cell + far + below(10))]);
        let computed = [stored(cell) + CELLS];
        let table = json!({
            "type": "SB_LUT4",
            "parameters": {"LUT_INIT": format!("{:016b}", below(1 << 16))},
            "port_directions": {"I0": "input", "I1": "input", "I2": "input", "I3": "input", "O": "output"},
            "connections": {"I0": i0, "I1": i1, "I2": i2, "I3": i3, "O": computed},
        });
        let flip_flop = json!({
            "type": "SB_DFF",
            "port_directions": {"C": "input", "D": "input", "Q": "output"},
            "connections": {"C": [CLOCK], "D": computed, "Q": [stored(cell)]},
        });
        cells.extend([
            (format!("lut{cell}"), table),
            (format!("ff{cell}"), flip_flop),
        ]);
    }
    let ports = json!({
        "clock": {"direction": "input", "bits": [CLOCK]},
        "light": {"direction": "output", "bits": [stored(0)]},
    });
    json!({"modules": {"top": {"ports": ports, "cells": cells}}}).to_string()
}

/// A module of 2 MB.
pub(super) fn typescript(seed: u64) -> String {
    let mut below = random(seed);
    lines((1..10_000).map(|number| {
        let (other, limit) = (below(number), below(1_000));
        format!(
            "export function step{number}(values: number[], scale = 2): string {{ let total = 0; \
             for (const value of values) {{ if (value > {limit}) total += value * scale; }} \
             return `${{total}} ${{step{other}(values)}}`; }}"
        )
    }))
}

/// Simulates a queue. Lua's `error` and `pcall` are `longjmp` and `setjmp`.
pub(super) fn lua_script() -> String {
    "math.randomseed(tonumber(arg[1]))
    local queue, first, last, waited, refused = {}, 1, 0, 0, 0
    local function join(time)
        if last - first > 20 then error('full') end
        last = last + 1
        queue[last] = {since = time}
    end
    for time = 1, 10000000 do
        if math.random() < 0.5 and not pcall(join, time) then refused = refused + 1 end
        if first <= last and math.random() < 0.5 then
            waited, queue[first], first = waited + time - queue[first].since, nil, first + 1
        end
    end
    print(waited / last, refused)"
        .to_owned()
}
