//! The names of a module's functions, from its name section.

use std::collections::BTreeMap;
use wasmparser::{KnownCustom, Name, Parser, Payload};

/// Names of templates can fill a screen.
const MAX_NAME_CHARS: usize = 160;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Function {
    /// Index in the original module.
    pub index: u32,
    /// Untrusted text: escape it before printing.
    pub name: Option<String>,
}

impl Function {
    /// The name, shortened if it is long. It is not escaped.
    pub fn short_name(&self) -> Option<String> {
        let name = self.name.as_ref().filter(|name| !name.is_empty())?;
        let mut shown: String = name.chars().take(MAX_NAME_CHARS).collect();
        if shown.len() < name.len() {
            shown.push('…');
        }
        Some(shown)
    }
}

/// The functions of a module as its author built it. Rewriting keeps their indices.
#[derive(Debug, Default)]
pub struct FunctionNames<'a> {
    names: BTreeMap<u32, &'a str>,
    /// Number of functions, imported ones included. `None` without a module.
    count: Option<u32>,
}

impl<'a> FunctionNames<'a> {
    /// Custom sections are not validated, so this takes the names before the first error.
    pub fn read(module: &'a [u8]) -> Self {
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

    /// The program's functions among these. Those that the rewriter adds have higher indices.
    pub fn own(&self, calls: &[u32]) -> Vec<Function> {
        let is_own = |index: &u32| self.count.is_none_or(|count| *index < count);
        let function = |index| Function {
            index,
            name: self.name(index),
        };
        calls.iter().copied().filter(is_own).map(function).collect()
    }

    /// The names as the module has them.
    pub fn all(&self) -> impl Iterator<Item = &'a str> {
        self.names.values().copied()
    }

    pub fn index_of(&self, name: &str) -> Option<u32> {
        let found = self.names.iter().find(|(_, known)| **known == name);
        found.map(|(index, _)| *index)
    }

    /// The name as the source has it. wasm-ld has already demangled those of C++.
    fn name(&self, index: u32) -> Option<String> {
        Some(match *self.names.get(&index)? {
            // clang renames `main` after its parameters.
            "__main_argc_argv" | "__main_void" | "__original_main" => "main".to_owned(),
            // Other names than those of Rust stay as they are. `#` leaves out the hash.
            name => format!("{:#}", rustc_demangle::demangle(name)),
        })
    }
}
