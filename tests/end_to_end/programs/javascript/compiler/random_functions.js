// A differential test of the compiler: interpreting and compiling must give the same lines. The
// script is this file after `grammar.js`, `source.js`, `values.js`, `world.js` and `describe.js`.
//
// The line `seed 123` runs a random program and describes all that it does. The line `source 123`
// gives that program.

// Global variables of each kind, for the random programs.
const SIZE = 6;
const TABLE = [3, 1, 4, 1, 5, 9, 2, 6];
let tally = 0;

// A run may load only so many modules, and the random programs should get them. So the test's own
// functions are copied with `eval`. The compiler does not see such a copy if it is called through a
// bound function.
const answer = (0, eval)(`{
  const grammar = ${grammar}, makeSource = ${makeSource}, makeValues = ${makeValues};
  const makeWorld = ${makeWorld}, describe = ${describe};
  const makeRandom = ${makeRandom}, exercise = ${exercise};
  (${answerLine}).bind(null);
}`);

function map(line) {
  return answer(line);
}

// Shows a random function to the compiler.
function callCompiled(main, args) {
  return main(args[0], args[1], args[2], args[3], args[4], args[5], args[6], args[7]);
}

function answerLine(line) {
  const seed = Number(line.match(/\d+/)[0]);
  const random = makeRandom(seed);
  const source = makeSource(random, grammar());
  return line.startsWith("source") ? source : `${seed}: ${exercise(source, seed, random)}`;
}

// A linear congruential generator, whose output is mixed so that nearby seeds differ.
function makeRandom(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  function below(limit) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), 0x85ebca6b);
    return ((mixed ^ (mixed >>> 13)) >>> 0) % limit;
  }
  return { below, pick: (items) => items[below(items.length)] };
}

function exercise(source, seed, random) {
  const WARM_UP_CALLS = 16;
  const ODD_CALLS = 24;
  // Only the last seeds of each twenty may turn off fast paths for those after them.
  const mayLeaveTraces = seed % 20 >= 18;

  // The side effects of a call, the latest first. Arrays may not work while it runs.
  let notes = null;
  const note = ((value) => void (notes = { value, earlier: notes })).bind(null);

  const targets = new Map();
  function proxyOf(target) {
    const proxy = new Proxy(target, {
      get: (_, key) => (note(key), target[key]),
      set: (_, key, value) => (note(key), Reflect.set(target, key, value)),
    });
    targets.set(proxy, target);
    return proxy;
  }

  // A program calls `poke`, or reads `hook.poke`, where the world may change.
  let pending = null;
  const poke = (() => {
    const change = pending;
    pending = null;
    try {
      change?.();
    } catch {
      note("no change");
    }
  }).bind(null);
  const hook = Object.defineProperty({}, "poke", { get: poke });

  tally = 0;
  globalThis.level = 2;
  globalThis.helper = Math.abs;
  const { main, Point, state } = (0, eval)(source)(note, poke, hook);
  const { tameArgs, oddArgs } = makeValues(random, Point, note, proxyOf);
  const { changes, lastingChanges, restore } = makeWorld(Point, note);
  if (mayLeaveTraces) changes.push(...lastingChanges, ...lastingChanges);

  const mayPoke = /poke\(\)|hook\.poke/.test(source);
  function run(args, change) {
    notes = null;
    pending = change && (() => change(args[5], args[6], args[7]));
    if (!mayPoke || random.below(3) === 0) poke();

    let outcome;
    try {
      outcome = callCompiled(main, args);
    } catch (thrown) {
      outcome = { thrown };
    }
    restore();

    const effects = [];
    for (let rest = notes; rest; rest = rest.earlier) effects.unshift(rest.value);
    return describe([outcome, effects, args.slice(5), state(), level, tally], targets);
  }

  const results = [];
  for (let call = 0; call < WARM_UP_CALLS; call++) results.push(run(tameArgs(), null));
  for (let call = 0; call < ODD_CALLS; call++) {
    const isChange = random.below(5) < 2;
    results.push(isChange ? run(tameArgs(), random.pick(changes)) : run(oddArgs(), null));
  }
  return results.join(" | ");
}
