//! What the runtime needs to know about the program: `link_info` in `link.h`.

use crate::generated::{CONSTRUCT, relocation};
use crate::input::INIT_PREFIX;
use crate::layout::ALIGNMENT;
use crate::program::Program;
use crate::{MAIN, Problem, Result, at, count, symbols};

/// The structure has this many fields of 4 bytes. What they point to follows it.
const FIELDS: usize = 5;

pub(crate) struct RunTimeInfo {
    address: u32,
    fields: Vec<u32>,
    rest: Vec<u8>,
}

impl RunTimeInfo {
    pub(crate) fn new(address: u32) -> Self {
        Self {
            address,
            fields: Vec::new(),
            rest: vec![0; 4 * FIELDS],
        }
    }

    /// Returns the address of the bytes.
    fn add(&mut self, bytes: impl IntoIterator<Item = u8>) -> u32 {
        self.rest.resize(self.rest.len().next_multiple_of(4), 0);
        let address = self.address.saturating_add(count(&self.rest));
        self.rest.extend(bytes);
        address
    }

    fn add_words(&mut self, words: &[u32]) -> u32 {
        self.add(words.iter().flat_map(|word| word.to_le_bytes()))
    }

    pub(crate) fn add_text(&mut self, text: &str) -> u32 {
        self.add(text.bytes().chain([0]))
    }

    /// The `struct Module` of a module, for `dlopen` and `dlsym`.
    pub(crate) fn describe(
        &mut self,
        program: &mut Program<'_>,
        number: usize,
    ) -> Result<[u32; 5]> {
        let input = at(&program.modules, number)?.input;
        let mut all = program.modules.iter();
        let is_needed = all.any(|other| other.input.needed.contains(&input.file_name()));
        // Any symbol that `dlsym` can find stays in the program, with all that it calls.
        let prefix = match number {
            // For `ctypes.pythonapi`, which packages use.
            MAIN => program.has_exceptions().then_some("Py"),
            _ if input.is_extension() => Some(INIT_PREFIX),
            // Only `ctypes` can use a library that no module needs.
            _ => (!is_needed).then_some(""),
        };
        let mut table = Vec::new();
        for name in input.exports.keys() {
            if prefix.is_some_and(|prefix| name.starts_with(prefix))
                && let Some(function) = program.exported(number, name)
            {
                table.extend([self.add_text(name), program.address_of(function)?]);
            }
        }
        table.push(0);
        let needed = symbols::libraries(program, number)?;
        // The runtime has no entry, so the others move up by one.
        let needed = needed.iter().map(|other| u32::try_from(other - 1));
        let needed: Vec<u32> = needed.flatten().chain([0]).collect();
        let relocate = relocation(program, number)?.filter(|_| number != MAIN);
        let [relocate, construct] = [relocate, program.procedure(number, CONSTRUCT, 0)?]
            .map(|function| function.map_or(Ok(0), |function| program.address_of(function)));
        Ok([
            self.add_text(input.path),
            relocate?,
            construct?,
            self.add_words(&needed),
            self.add_words(&table),
        ])
    }

    /// Call this when the table is complete.
    pub(crate) fn add_tables(&mut self, program: &Program<'_>, modules: &[[u32; 5]]) -> Result<()> {
        let (mut types, mut arities) = (Vec::new(), Vec::new());
        for slot in &program.slots {
            let ty = slot.map_or(Ok(0), |function| program.type_of(function))?;
            let arity = at(&program.types.items, ty)?.params().len();
            types.extend(u16::try_from(ty).or(Err(Problem::TooLarge))?.to_le_bytes());
            arities.push(u8::try_from(arity).unwrap_or(u8::MAX));
        }
        self.fields = vec![
            self.add_words(modules.as_flattened()),
            count(modules),
            self.add(types),
            self.add(arities),
        ];
        Ok(())
    }

    /// Returns its address and bytes, for which it reserves the end of the static memory.
    pub(crate) fn finish(mut self, program: &mut Program<'_>) -> Result<(u32, Vec<u8>)> {
        program.layout.reserve(count(&self.rest), 1)?;
        self.fields.push(program.layout.reserve(0, ALIGNMENT)?.end);
        let fields = self.fields.iter().flat_map(|field| field.to_le_bytes());
        self.rest.splice(..4 * FIELDS, fields);
        Ok((self.address, self.rest))
    }
}
