//! The names of a module's functions, from its name section.

use std::collections::BTreeMap;
use wasmparser::{KnownCustom, Name, Parser, Payload};

#[derive(Debug, Default)]
pub(super) struct FunctionNames<'a> {
    names: BTreeMap<u32, &'a str>,
    /// Number of functions, imported ones included. `None` without a module.
    count: Option<u32>,
}

impl<'a> FunctionNames<'a> {
    /// Custom sections are not validated, so this takes the names before the first error.
    pub(super) fn read(module: &'a [u8]) -> Self {
        let (mut names, mut count) = (BTreeMap::new(), 0_u32);
        for payload in Parser::new(0).parse_all(module).map_while(Result::ok) {
            match payload {
                // Programs import only functions.
                Payload::ImportSection(imports) => count = count.saturating_add(imports.count()),
                Payload::FunctionSection(own) => count = count.saturating_add(own.count()),
                Payload::CustomSection(section) => {
                    let KnownCustom::Name(parts) = section.as_known() else {
                        continue;
                    };
                    for part in parts.map_while(Result::ok) {
                        if let Name::Function(functions) = part {
                            let functions = functions.into_iter().map_while(Result::ok);
                            names.extend(functions.map(|one| (one.index, one.name)));
                        }
                    }
                }
                _ => {}
            }
        }
        Self {
            names,
            count: Some(count),
        }
    }

    /// Whether a function is the program's. Those that the rewriter adds come after them.
    pub(super) fn is_own(&self, index: u32) -> bool {
        self.count.is_none_or(|count| index < count)
    }

    pub(super) fn index_of(&self, name: &str) -> Option<u32> {
        let found = self.names.iter().find(|(_, known)| **known == name);
        found.map(|(index, _)| *index)
    }

    /// The name as the source has it. wasm-ld has already demangled those of C++.
    pub(super) fn name(&self, index: u32) -> Option<String> {
        Some(match *self.names.get(&index)? {
            // clang renames `main` after its parameters.
            "__main_argc_argv" | "__main_void" | "__original_main" => "main".to_owned(),
            // Other names than those of Rust stay as they are. `#` leaves out the hash.
            name => format!("{:#}", rustc_demangle::demangle(name)),
        })
    }
}
