//! A dense layer of a neural network, in tiles whose sums stay in vector registers.

use crate::Random;

const SIZE: usize = 128;
/// A tile has four rows of two vectors.
const ROWS: usize = 4;
const COLUMNS: usize = 8;

type Tile = [[f32; COLUMNS]; ROWS];

/// What the bits of the layer's outputs make.
#[must_use]
pub fn checksum(seed: u64) -> u64 {
    let mut random = Random::new(seed);
    let inputs = matrix::<ROWS>(&mut random);
    let weights = matrix::<COLUMNS>(&mut random);
    let mut sum = seed;
    for inputs in inputs.chunks(SIZE) {
        for (weights, bias) in weights.chunks(SIZE).zip(&weights) {
            let mut tile = [*bias; ROWS];
            add_product(&mut tile, inputs, weights);
            for output in tile.as_flattened() {
                sum = sum.rotate_left(1) ^ u64::from(output.to_bits());
            }
        }
    }
    sum
}

/// A square matrix, packed in strips of `N` rows or columns.
fn matrix<const N: usize>(random: &mut Random) -> Vec<[f32; N]> {
    let mut element = |()| f32::from(random.next() as u16) / 65_536.0 - 0.5;
    (0..SIZE * SIZE / N)
        .map(|_| [(); N].map(&mut element))
        .collect()
}

/// The compiler makes vector instructions of the inner loops.
#[cfg_attr(target_family = "wasm", target_feature(enable = "simd128"))]
#[inline(never)]
fn add_product(tile: &mut Tile, inputs: &[[f32; ROWS]], weights: &[[f32; COLUMNS]]) {
    let mut sums = *tile;
    for (inputs, weights) in inputs.iter().zip(weights) {
        for row in 0..ROWS {
            for column in 0..COLUMNS {
                sums[row][column] += inputs[row] * weights[column];
            }
        }
    }
    *tile = sums;
}

#[cfg(test)]
mod tests {
    use super::add_product;

    #[test]
    fn products_are_added_to_the_bias() {
        let mut tile = [[0.5; 8]; 4];
        let inputs = [[1.0, 2.0, 3.0, 4.0], [1.0; 4]];
        add_product(&mut tile, &inputs, &[[10.0; 8], [2.0; 8]]);
        assert_eq!(tile, [12.5, 22.5, 32.5, 42.5].map(|sum| [sum; 8]));
    }
}
