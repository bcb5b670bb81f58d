//! Any bytes as a side module and as the main module: no panic, and no invalid result.
#![no_main]

use libfuzzer_sys::fuzz_target;
use linker::{Parts, Problem, SideModule};
use std::sync::LazyLock;

static MODULES: LazyLock<[Vec<u8>; 2]> = LazyLock::new(|| {
    let main = include_str!("../../../crates/linker/src/tests/main.wat");
    let runtime = include_str!("../../../crates/linker/src/tests/runtime.wat");
    [main, runtime].map(|text| wat::parse_str(text).expect("the linker's tests parse it"))
});

fuzz_target!(|bytes: &[u8]| {
    let [main, runtime] = &*MODULES;
    let side = [SideModule {
        path: "a.so",
        bytes,
    }];
    for (main, side_modules) in [(&main[..], &side[..]), (bytes, &side[..0])] {
        let parts = Parts {
            main,
            runtime,
            side_modules,
            resources: &[],
        };
        if let Err(error) = linker::link(&parts) {
            assert!(
                !matches!(error.problem, Problem::InvalidResult(_)),
                "{error}"
            );
        }
    }
});
