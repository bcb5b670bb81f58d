// Fetches parts of the pages' module. For each part, the build appends an `export`: a function that
// the module imports and calls when it needs the part.

// Exports of the first part. They have the memory and the table of functions of all parts.
let first;
// What was asked for: files by their names, and chunks by their numbers.
const asked = new Map();

export function connect(started) {
  first = started;
}

function once(key, load) {
  if (!asked.has(key)) {
    const loaded = load();
    asked.set(key, loaded);
    // Only what failed may be asked for again. Another module would lose its variables.
    loaded.catch(() => asked.delete(key));
  }
  return asked.get(key);
}

async function instantiate(module) {
  return WebAssembly.instantiate(module, { __wasm_split: await first });
}

// Small chunks of shared code come inside the file of each part that needs them
// (`xtask/src/web/parts.rs`).
function loadChunk(section) {
  return once(new DataView(section).getUint32(0), () => instantiate(section.slice(4)));
}

async function loadFile(address) {
  const answer = await fetch(address);
  // Names follow from the contents, so a file is missing only where the server has newer pages.
  if (answer.status === 404) document.documentElement.dataset.outdated = '';
  const module = await WebAssembly.compileStreaming(answer);
  await Promise.all(WebAssembly.Module.customSections(module, 'chunk').map(loadChunk));
  await instantiate(module);
}

// `callback` is the place of a function in the table. It wants `data` back, and whether it worked.
function part(names) {
  return async (callback, data) => {
    const all = names.map((name) => once(name, () => loadFile(new URL(name, import.meta.url))));
    const results = await Promise.allSettled(all);
    const isThere = results.every((result) => result.status === 'fulfilled');
    (await first).__indirect_function_table.get(callback)(data, isThere);
  };
}

