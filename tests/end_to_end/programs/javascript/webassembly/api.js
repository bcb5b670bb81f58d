// Each line of the input names a case, which throws if it fails. The line `names` lists them all.
// `webassembly.rs` replaces the text of each module with its bytes.

const { Module, Instance, Memory, Table, Global } = WebAssembly;
const { CompileError, LinkError, RuntimeError } = WebAssembly;

const exportsOf = (bytes, imports) => new Instance(new Module(bytes), imports).exports;

function same(found, expected) {
  if (!Object.is(found, expected)) throw new Error(`got ${found} instead of ${expected}`);
}

function throws(call, type, words = "") {
  try {
    call();
  } catch (error) {
    if (error instanceof type && error.message.includes(words)) return;
    throw error;
  }
  throw new Error(`${call} has not thrown`);
}

const CASES = {
  async "all ways to compile and instantiate"() {
    const bytes = wat`(module (func (export "f") (result i32) (i32.const 7)))`;
    const response = { arrayBuffer: async () => bytes.buffer };
    const padded = new Uint8Array([0, ...bytes, 0]);
    const view = new DataView(padded.buffer, 1, bytes.length);
    for (const instance of [
      (await WebAssembly.instantiate(view)).instance,
      await WebAssembly.instantiate(await WebAssembly.compile(bytes.buffer)),
      (await WebAssembly.instantiateStreaming(Promise.resolve(response))).instance,
      new Instance(await WebAssembly.compileStreaming(response)),
    ]) {
      same(instance.exports.f(), 7);
    }
    same(await WebAssembly.compile("text").catch((error) => error.name), "TypeError");
  },

  "a module describes itself"() {
    const module = new Module(wat`(module (@custom "note" "hi")
      (import "a" "b" (global i32)) (memory (export "c") 0))`);
    same(JSON.stringify(Module.imports(module)), '[{"module":"a","name":"b","kind":"global"}]');
    same(JSON.stringify(Module.exports(module)), '[{"name":"c","kind":"memory"}]');
    same(new Uint8Array(Module.customSections(module, "note")[0]).toHex(), "6869");
    same(`${module}`, "[object WebAssembly.Module]");
  },

  "numbers pass in both directions"() {
    let seen;
    const pass = (...values) => (seen = values).values();
    const { f } = exportsOf(
      wat`(module (type $t (func (param i32 i64 f32 f64) (result i32 i64 f32 f64)))
        (import "js" "pass" (func $pass (type $t)))
        (func (export "f") (type $t)
          (call $pass (local.get 0) (local.get 1) (local.get 2) (local.get 3))))`,
      { js: { pass } },
    );
    const results = f("4294967295", 2n ** 63n, 0.1, -0);
    [-1, -(2n ** 63n), Math.fround(0.1), -0].forEach((expected, at) => {
      same(seen[at], expected);
      same(results[at], expected);
    });
    same(f.length, 4);
    same(f(5, 6n, { valueOf: () => f(1, 2n, 3, 4)[2] })[0], 5);
    throws(() => f(1, 2), TypeError);
  },

  "any NaN is a number, and a vector stays inside"() {
    const { nan, vector, sum } = exportsOf(wat`(module
      (func (export "nan") (result f64) (f64.reinterpret_i64 (i64.const -4294967288)))
      (func $vector (export "vector") (result v128) (v128.const i32x4 1 2 3 4))
      (func (export "sum") (result i32)
        (i32x4.extract_lane 3 (i32x4.add (call $vector) (call $vector)))))`);
    same(nan(), NaN);
    same(sum(), 8);
    throws(vector, TypeError);
  },

  "traps can be caught"() {
    const wasm = exportsOf(wat`(module (memory 1) (table 2 funcref) (elem (i32.const 0) $stop)
      (func $stop (export "stop") unreachable)
      (func (export "load") (param i32) (result i32) (i32.load (local.get 0)))
      (func (export "fill") (param i32) (memory.fill (i32.const 1) (i32.const 0) (local.get 0)))
      (func (export "divide") (param i32 i32) (result i32) (i32.div_s (local.get 0) (local.get 1)))
      (func (export "convert") (param f64) (result i32) (i32.trunc_f64_u (local.get 0)))
      (func (export "call") (param i32) (call_indirect (local.get 0))))`);
    throws(wasm.stop, RuntimeError, "unreachable");
    throws(() => wasm.load(65533), RuntimeError, "out of bounds");
    throws(() => wasm.fill(65536), RuntimeError, "out of bounds");
    throws(() => wasm.divide(1, 0), RuntimeError, "by zero");
    throws(() => wasm.divide(-(2 ** 31), -1), RuntimeError, "unrepresentable");
    throws(() => wasm.convert(-1), RuntimeError, "unrepresentable");
    throws(() => wasm.call(0), RuntimeError, "unreachable");
    throws(() => wasm.call(1), RuntimeError, "null function");
    throws(() => wasm.call(2), RuntimeError, "table index");
    same(wasm.load(65532), 0);
    same(wasm.convert(-0.9), 0);
  },

  "an exception passes through WebAssembly, as in Emscripten's invoke"() {
    const thrown = {};
    const js = {
      fail() {
        throw thrown;
      },
      invoke(index) {
        try {
          wasm.table.get(index)();
        } catch (error) {
          return error === thrown ? 1 : 0;
        }
      },
    };
    const wasm = exportsOf(
      wat`(module (import "js" "fail" (func $fail))
        (import "js" "invoke" (func $invoke (param i32) (result i32)))
        (table (export "table") funcref (elem $inner))
        (func $inner (call $fail) unreachable)
        (func (export "outer") (result i32) (i32.add (call $invoke (i32.const 0)) (i32.const 10))))`,
      { js },
    );
    same(wasm.outer(), 11);
  },

  "growth detaches the buffer, and running code follows the memory"() {
    const memory = new Memory({ initial: 1, maximum: 200 });
    const bytes = wat`(module (import "js" "memory" (memory 1)) (import "js" "grow" (func $grow))
      (func (export "f") (result i32)
        (i32.store (i32.const 0) (i32.const 5))
        (call $grow)
        (i32.store (i32.const 6000000) (i32.const 6))
        (i32.add (i32.load (i32.const 0)) (i32.load (i32.const 6000000)))))`;
    const old = new Uint8Array(memory.buffer);
    same(memory.buffer, old.buffer);
    same(exportsOf(bytes, { js: { memory, grow: () => memory.grow(99) } }).f(), 11);
    same(old.length, 0);
    same(new Uint8Array(memory.buffer)[6000000], 6);
    throws(() => memory.grow(101), RangeError);
    same(memory.buffer.byteLength, 100 << 16);
  },

  "a view outlives its memory"() {
    const view = new Uint8Array(new Memory({ initial: 1 }).buffer).fill(1);
    new Memory({ initial: 300 });
    new Uint8Array(new Memory({ initial: 1 }).buffer).fill(2);
    same(view[100], 1);
  },

  "views of different types are copied to each other"() {
    const signed = Int8Array.of(-1, 2);
    const unsigned = new Uint8Array(3);
    unsigned.set(signed, 1);
    same(`${unsigned}`, "0,255,2");
    same(`${new Int8Array(unsigned)}`, "0,-1,2");
    same(`${new Uint8ClampedArray(signed)}`, "0,2");
    same(`${new Uint16Array(signed)}`, "65535,2");
    same(`${new Float32Array(Int32Array.of(3))}`, "3");
  },

  "instances share tables and globals"() {
    const table = new Table({ element: "anyfunc", initial: 0 });
    const counter = new Global({ value: "i64", mutable: true }, 5n);
    const bytes = wat`(module (import "js" "table" (table 0 funcref))
      (import "js" "counter" (global $counter (mut i64))) (import "js" "step" (global $step i64))
      (func (export "add") (global.set $counter (i64.add (global.get $counter) (global.get $step))))
      (func (export "call") (call_indirect (i32.const 0)))
      (export "counter" (global $counter)))`;
    const [first, second] = [1n, 10n].map((step) =>
      exportsOf(bytes, { js: { table, counter, step } }),
    );
    same(table.grow(1, second.add), 0);
    first.call();
    same(counter.value, 15n);
    same(first.counter, counter);
    same(table.get(0), second.add);
    throws(() => table.set(0, () => {}), TypeError);
    throws(() => table.get(1), RangeError);
    throws(() => (new Global({ value: "i32" }).value = 1), TypeError);
  },

  "references stay alive while code holds them"() {
    const js = { make: () => ({ text: "kept" }), churn: () => new Memory({ initial: 300 }) };
    const { table, keep, take } = exportsOf(
      wat`(module (import "js" "make" (func $make (result externref)))
        (import "js" "churn" (func $churn))
        (table $table (export "table") 0 externref)
        (func (export "keep") (call $make) (call $churn) (i32.const 1) (table.grow $table) drop)
        (func (export "take") (result externref)
          (table.get $table (i32.const 0))
          (table.set $table (i32.const 0) (ref.null extern))
          (call $churn)))`,
      { js },
    );
    keep();
    same(take().text, "kept");
    same(table.get(0), null);
    same(table.get(table.grow(1)), undefined);
  },

  "wrong imports are named"() {
    const bytes = wat`(module (import "js" "f" (func)) (import "js" "memory" (memory 2)))`;
    const memory = new Memory({ initial: 1 });
    throws(() => exportsOf(bytes, {}), TypeError, "js");
    throws(() => exportsOf(bytes, { js: {} }), LinkError, '"f"');
    throws(() => exportsOf(bytes, { js: { f() {}, memory } }), LinkError, '"memory"');
  },

  "unsupported features are named, and are not valid"() {
    for (const [bytes, words] of [
      [wat`(module (memory 1 1 shared))`, "needs threads"],
      [wat`(module (tag) (func (throw 0)))`, "needs exception handling"],
      [wat`(module (func try catch_all end))`, "needs exception handling"],
      [wat`(module (func (return_call 0)))`, "needs tail calls"],
      [wat`(module (memory i64 1))`, "needs 64-bit memories"],
      [wat`(module (memory 1) (memory 1))`, "multiple memories"],
      [wat`(module (type (struct)))`, "needs garbage collection"],
      [wat`(module (func unreachable f32x4.relaxed_min drop))`, "needs relaxed SIMD"],
      [wat`(module (func (result i32)))`, "not valid"],
    ]) {
      same(WebAssembly.validate(bytes), false);
      throws(() => new Module(bytes), CompileError, words);
    }
    same(WebAssembly.validate(wat`(module (func (param v128 externref)))`), true);
    throws(() => new Memory({ initial: 1, maximum: 1, shared: true }), TypeError, "threads");
  },
};

async function map(name) {
  if (name === "names") return Object.keys(CASES);
  await CASES[name]();
  return name;
}
