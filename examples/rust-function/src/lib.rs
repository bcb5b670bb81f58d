//! A function in Rust that `longest.js` calls.

use wasm_bindgen::prelude::{JsError, wasm_bindgen};

/// The number of steps in which the Collatz sequence gets from `start` to 1.
#[wasm_bindgen]
pub fn steps(start: u32) -> Result<u32, JsError> {
    if start == 0 {
        return Err(JsError::new("the sequence of 0 never reaches 1"));
    }

    let mut number = u64::from(start);
    let mut steps = 0;
    while number != 1 {
        number = if number.is_multiple_of(2) {
            number / 2
        } else {
            3 * number + 1
        };
        steps += 1;
    }
    Ok(steps)
}
