// Hand-written cases for a differential test of the compiler. Each warms a function up, breaks one
// of its assumptions, and says what it sees. The script is this file after `describe.js`.
//
// A line names a case. The line `names` lists them. The `lasting` ones come last, because they
// turn off a fast path for the rest of the run.

const WARM_UP_CALLS = 60;
const { defineProperty, getPrototypeOf, setPrototypeOf, freeze, preventExtensions } = Object;
const arrayIterators = getPrototypeOf([].values());
const typedArrays = getPrototypeOf(Int8Array.prototype);

const FIXED = 7;
let changeable = 1;

async function map(line) {
  return line === "names" ? Object.keys(cases) : `${line}: ${show(await cases[line]())}`;
}

// This copy is not compiled, which leaves the run's loads to the cases.
const show = (0, eval)(`((value) => (${describe})(value, new Map())).bind(null)`);

function attempt(work, args) {
  try {
    return Reflect.apply(work, undefined, args);
  } catch (error) {
    return error;
  }
}

// `tame` is a list of arguments, or a function that makes one.
function warm(work, tame = []) {
  const args = typeof tame === "function" ? tame : () => tame;
  for (let call = 0; call < WARM_UP_CALLS; call++) work(...args());
}

// A case that passes other arguments. After about five failed guesses the code would be replaced.
function guess(work, tame, ...odd) {
  return () => {
    warm(work, tame);
    return odd.map((args) => [attempt(work, args), args]);
  };
}

// A case that redefines a property for one call.
function redefine(work, tame, owner, key, descriptor) {
  return () => {
    warm(work, tame);
    const args = () => (typeof tame === "function" ? tame() : tame);
    const old = Object.getOwnPropertyDescriptor(owner, key);
    defineProperty(owner, key, { configurable: true, ...descriptor });
    const result = attempt(work, args());
    if (old) defineProperty(owner, key, old);
    else delete owner[key];
    return [result, attempt(work, args())];
  };
}

// A case whose function calls its first argument, which finally changes the second.
function meanwhile(work, make, change) {
  return () => {
    warm(work, () => [Boolean, make()]);
    const value = make();
    return [attempt(work, [() => change(value), value]), value];
  };
}

function inTurn(...lists) {
  let turn = 0;
  return () => lists[turn++ % lists.length];
}

// Allocates, so that freed memory gets other contents.
const churn = () => Array.from({ length: 8 }, (_, at) => ({ x: -at, y: [`churn ${at}`] }));
const rope = (start) => start.repeat(600) + "z".repeat(600);
const proxy = (target) => new Proxy(target, { get: () => "trapped", set: () => false });

class Point {
  constructor(x) {
    this.x = x;
  }
  twice() {
    return this.x * 2;
  }
}

const numbers = {
  integerTag: guess((a) => a - 1, [3], [1.5], ["7"], [null], [2n]),
  wholeFloat: guess((a) => a - 1, [2 ** 40], [1.5], [2 ** 53], [2 ** 63], [undefined]),
  wholeMinusZero: guess((a) => [a, a - 1], [2 ** 40], [-0]),
  floatTag: guess((a) => a * 2, [1.5], [3], ["7"], [{}], [true]),
  booleanTag: guess((a) => a + 1, [true], [5], ["a"], [null]),
  largeSum: guess((a, b) => a + b + b - a, [2 ** 40, 1], [2 ** 53 - 1, 1], [1 - 2 ** 53, -1]),
  largeIncrement: guess((a) => a + 1 + 1 - a, [2 ** 40], [2 ** 53 - 1]),
  largeDecrement: guess((a) => a - 1 - 1 - a, [2 ** 40], [1 - 2 ** 53]),
  productMinusZero: guess((a, b) => a * b, [2, 3], [0, -1], [-5, 0], [0, 0]),
  largeProduct: guess((a, b) => (a * b) % 10, [2, 3], [2147483647, 2147483647]),
  hugeProduct: guess((a, b) => a * b, [2 ** 40, 3], [2 ** 52, 2 ** 12], [2 ** 40, 2 ** 24]),
  negation: guess((a) => -a, [3], [0], [-(2 ** 31)]),
  halving: guess((a) => a / 4, [8], [7], [-8], [-2], [0]),
  quotient: guess((a, b) => a / b, [6, 3], [7, 2], [0, -1], [1, 0], [-(2 ** 31), -1]),
  remainder: guess((a, b) => a % b, [7, 3], [-6, 3], [5, 0], [-(2 ** 31), -1], [-7, 3]),
  remainderOfProduct: guess((a, b) => (a * a) % b, [7, 3], [2 ** 20, 7]),
  floatRemainder: guess((a, b) => a % b, [7.5, 2], [2 ** 62, 7], [-4, 2], [1e300, 7], [0, 1]),
  power: guess((a, b) => a ** b, [2, 3], [2, -1], [3, 40], [0, -1], [-8, 0]),
  floatBits: guess((a) => a | 0, [1.5], [2 ** 63], [2 ** 64 + 4096], [Infinity], [NaN]),
  unsignedShift: guess((a, b) => (a >>> b) + 1, [8, 1], [-1, 0], [-1, 32], [-1, -1]),
  increment: guess((a) => [a++, a, --a], [1], [2 ** 31 - 1], ["4"], [1n], [-0]),
  floor: guess((a) => Math.floor(a), [1.5], [-0], [NaN], [2 ** 31], [1e300]),
  round: guess((a) => Math.round(a), [-0.25], [-0.5], [0.49999999999999994], [2 ** 52 + 1], [-2.5]),
  magnitude: guess((a) => Math.abs(a), [-3], [-(2 ** 31)], [-0], ["-4"]),
  extremes: guess((a, b) => [Math.min(a, b), Math.max(a, b)], [0.5, 1.5], [0, -0], [NaN, 0.5]),
  // Boxing these bits would give an object, unless the host makes the NaN canonical.
  nanWithPayload: guess((t) => [t[0], typeof t[0]], [Float64Array.of(0.5)],
    [new Float64Array(Uint32Array.of(8, 0x7ff80009).buffer)]),
  replacedMath: redefine((a) => Math.floor(a), [1.5], Math, "floor", { value: Math.ceil }),
};

const comparisons = {
  identity: guess((a, b) => a === b, inTurn([{}, null], [null, {}]), [NaN, NaN], [0, -0],
    [rope("a"), rope("a")]),
  booleanAndNumber: guess((a, b) => [a === b, a == b], [true, 1], [false, 0], [1, 1]),
  looseStrings: guess((a, b) => a == b, ["ab", "cd"], ["1", 1], [1, "1"], [rope("a"), rope("a")]),
  looseObjects: guess((a, b) => a == b, [{}, null], [[1], 1], ["1", [1]], [undefined, null]),
  truth: guess((a) => !a, inTurn([null], [1], [{}]), [""], [0.5], [NaN], [0n]),
  letters: guess((s) => [s[0] === "a", s[0] < s[1]], ["ab"], ["\u0161a"], ["a"], [["a", "b"]]),
};

const strings = {
  characterCode: guess((s, i) => s.charCodeAt(i), ["abc", 1], ["abc", 3], ["abc", -1], ["a€", 1]),
  characterOfRope: guess((s) => s[700], ["x".repeat(800)], [rope("a")], [rope("€").slice(1)]),
  characterOfSlice: guess((s) => s[1], ["abc"], ["abcdefgh".repeat(400).slice(3, 3000)]),
  wideCharacter: guess((s, i) => s[i], ["a€b", 0], ["a€b", 1], ["a€b", 3], ["a€b", -1],
    [7, 0]),
  stringLength: guess((s) => s.length, ["abc"], [rope("a")], ["€"], [[1]], [5]),
  ropeLength: guess((s) => s.length, () => [rope("a")], [[1]], [5], [null]),
  stringMethod: guess((s) => s.at, ["abc"], [5], [{ at: 1 }], [undefined]),
  replacedCharAt: redefine((s) => s.charAt(0), ["ab"], String.prototype, "charAt", {
    value: isNaN,
  }),
  computedKey: guess((o, key) => o[key]++, () => [{ a: 1 }, "a"], [{ a: 1 }, ["a"]], [null, "a"]),
};

const objects = {
  notAnObject: guess((o) => o.x, [{ x: 1 }], [8], ["text"], [null]),
  otherShape: guess((o) => o.x, [{ x: 1 }], [{ y: 2, x: 3 }], [{ get x() { return 4; } }], [5]),
  lastOfShapes: guess((o) => o.x, inTurn([{ x: 1 }], [{ y: 1, x: 2 }]), [{ z: 3 }]),
  manyShapes: guess((o) => o.x, () => [{ [`key${changeable++}`]: 1, x: 2 }], [proxy({})]),
  uniqueObject: guess((o) => o.PI, [Math], [{ PI: 3 }]),
  proxyWithSameShape: guess((o) => o.x, [Object.create(null)], [proxy({})]),
  proxyGetsProperty: guess((o) => (o.x = 1), () => [Object.create(null)], [proxy({})]),
  frozenObject: guess((o) => (o.x = 2), [{ x: 1 }], [freeze({ x: 1 })]),
  closedObject: guess((o) => (o.y = 2), () => [{ x: 1 }], [preventExtensions({ x: 1 })]),
  growingObject: guess((x) => ({ a: x, b: x, c: x, d: x, e: x, f: x, g: churn() }), [1], [2]),
  inheritedSetter: redefine((x) => new Point(x), [1], Point.prototype, "x", { set: Boolean }),
  inheritedConstant: redefine((o) => (o.w = 2, o), () => [{}], Object.prototype, "w", { value: 1 }),
  inheritedLater: redefine((o) => o.w, [{}], Object.prototype, "w", { value: 1 }),
  replacedMethod: redefine((o) => o.twice(), [new Point(1)], Point.prototype, "twice", {
    value: () => 9,
  }),
  shapeAfterCall: meanwhile((call, o) => o.y + (call(), o.y), () => ({ x: 1, y: 2 }), (o) => {
    delete o.y;
  }),
  shapeOfAlias: guess((o, p) => (p.x, (o.y = 1), (p.z = 2)), () => [{ x: 1 }, { x: 1 }],
    Array(2).fill({ x: 1 })),

  prototypeGetsProperty() {
    const add = (o) => (o.late = 1);
    const read = (o) => o.late;
    const parent = { early: 0 };
    const heir = Object.create(parent);
    warm(add, () => [{ early: 0 }]);
    warm(read, [heir]);
    add(parent);
    return read(heir);
  },

  newPrototype() {
    const parent = Object.create({ x: 1 });
    const heir = Object.create(parent);
    const read = () => heir.x;
    warm(read);
    setPrototypeOf(parent, { x: 2 });
    return read();
  },
};

const sum = (items) => {
  let total = 0;
  for (const item of items) total += item;
  return total;
};

const arrays = {
  outside: guess((a, i) => a[i], [[1, 2], 1], [[1, 2], 2], [[1], -1], [[1, , 3], 1], ["ab", 1]),
  largeIndex: guess((a, i) => a[i], [[1, 2], 2 ** 33], [[1, 2], 2 ** 32], [proxy([]), 0]),
  writeOutside: guess((a, i) => (a[i] = 5), [[1], 0], [[1], 1], [[1], -1], [freeze([1]), 0]),
  append: guess((a) => (a[1] = 5), () => [[1]], [[]], [preventExtensions([1])],
    [defineProperty([1], "length", { writable: false })]),
  push: guess((a) => a.push(5), () => [[]], [Array(3)], [preventExtensions([])],
    [{ push: [].push }]),
  pop: guess((a) => a.pop(), () => [[1, 2]], [[]], [Array(2)], [freeze([1])],
    [defineProperty([1], "length", { writable: false })]),
  longArray: guess((a) => a.length, [[1]], [Array(2 ** 31)], [{ length: "x" }], [Int8Array.of(1)]),
  otherElements: guess((t) => t[0], [Int8Array.of(1)], [Uint8Array.of(200)], [new Int8Array(0)]),
  clamping: guess((t, x) => (t[0] = x), [new Uint8ClampedArray(1), 0.5],
    ...[2.5, 300.5, -1.5, NaN].map((x) => [Uint8ClampedArray.of(9), x])),
  ownLength: guess((t) => t.length, [new Int8Array(2)],
    [defineProperty(new Int8Array(2), "length", { value: 9 })],
    [Object.create(Int8Array.prototype)]),
  typedLengthGetter: redefine((t) => t.length, [new Int32Array(3)], typedArrays, "length", {
    get: () => 9,
  }),
  detachedBuffer: meanwhile((call, t) => [t[1], call(), t.length, t[1], (t[1] = 2)],
    () => Int32Array.of(1, 2), (t) => void t.buffer.transfer()),
  shrunkBuffer: meanwhile((call, t) => [t[3], call(), t.length, t[3]],
    () => new Int32Array(new ArrayBuffer(16, { maxByteLength: 32 })), (t) => t.buffer.resize(8)),

  loopOverOthers: guess(sum, [[1, 2]], [[1, , 3]], [new Set([4])],
    [Object.assign([1], { length: 3 })],
    [Object.assign([1], { [Symbol.iterator]: () => [8].values() })]),
  replacedIterator: redefine(([a, b]) => a + b, [[5, 6]], Array.prototype, Symbol.iterator, {
    value: Array.prototype.keys,
  }),
  replacedNext: redefine(([a]) => a, [[5]], arrayIterators, "next", {
    value: () => ({ value: 9 }),
  }),
  addedReturn: redefine(([a]) => a, [[5, 6]], arrayIterators, "return", { value: () => 1 }),
  arrayChangesInLoop: meanwhile((call, items) => {
    const seen = [];
    for (const item of items) seen.push(item, call());
    return seen;
  }, () => [1, 2, 3, 4], (items) => delete items[2]),
};

const calls = {
  otherCallee: guess((f) => f(2) + 1, [(x) => x * 2], [(x) => x * 3], [Math.sqrt], [{}], [Point]),
  otherConstructor: guess((Type) => new Type(1), [Point], [Array], [class {}], [() => 1]),
  exitWhileInlined: guess((x) => 1 + new Point(x).twice(), [1], [0.5], ["4"], [1n], [Symbol()]),
  otherMethod: guess((o) => o.kind(), [{ kind() { return typeof this; } }], [{ kind: Point }]),
  beforeDeclaration: guess((skips) => {
    switch (skips) {
      case 0:
        let late = 1;
      default:
        return late++;
    }
  }, [0], [1]),
  capturedBeforeDeclaration: guess((isEarly) => {
    const read = () => late;
    if (isEarly) read();
    const late = 1;
    return read();
  }, [false], [true]),
  capturedAndSkipped: guess((skips) => {
    switch (skips) {
      case 0:
        let late = () => late;
      default:
        return [late];
    }
  }, [0], [1]),
  mappedArguments: guess(function (a, b) {
    arguments[0] = 5;
    b = 6;
    return [a, arguments[1], arguments.length];
  }, [1, 2], [1], [], [1, 2, 3]),

  positionOfComputedKey: guess((key) => {
    isNaN(1);
    return [{ [key]: 1 }, { [key]() {} }];
  }, ["a"], [{ toString: () => new Error().stack.split("\n")[1] }]),

  sloppyThis() {
    const kind = function () { return typeof this; };
    warm(kind.bind({}));
    return [kind.call(5), kind.call(undefined)];
  },

  inlinedSloppyThis() {
    const self = function () { return this; };
    return guess(() => typeof self(), [], [])();
  },

  // Deeper than compiled functions call each other, with an exit at the bottom.
  deepRecursion() {
    const descend = (depth, value) => (depth > 0 ? 1 + descend(depth - 1, value) : value - 1);
    return guess(descend, [3, 1], [500, 1], [500, 0.5], [500, 1n])();
  },

  // More variables than the analysis of liveness has bits.
  manyVariables() {
    const names = Array.from({ length: 140 }, (_, at) => `v${at}`);
    const work = new Function("x", `let ${names.map((name) => `${name} = x`)};
      for (let round = 0; round < 3; round++) v139 = v0 - v138 * round;
      return [v139, v127, v126];`);
    return guess((x) => work(x), [1], [0.5], ["2"])();
  },

  async loopsAroundAwait() {
    async function* totals(steps) {
      for (const step of steps) {
        let total = 0;
        for (let round = 0; round < 20; round++) total += step;
        yield await total;
      }
    }
    const results = [];
    for await (const total of totals([...Array(12).fill(1), 0.5, "a"])) {
      for (let round = 0; round < 20; round++) results[results.length - (round > 0)] = total;
    }
    return results;
  },

  classWithoutNew() {
    class Empty {}
    warm(Reflect.construct, [Empty, []]);
    return attempt(Empty, []);
  },

  secondSuperCall() {
    class Twice extends Point {
      constructor(times) {
        for (let done = 0; done < times; done++) super(done);
      }
    }
    return guess((times) => new Twice(times), [1], [2], [0])();
  },

  otherNewTarget() {
    class Heir extends Point {
      constructor() {
        super(1);
      }
    }
    warm(Reflect.construct, [Heir, [], Point]);
    return new Heir() instanceof Heir;
  },

  replacedPrototype() {
    function Made() { this.x = 1; }
    const make = () => new Made().y;
    warm(make);
    Made.prototype = { y: 2 };
    return make();
  },

  globals() {
    globalThis.setting = 1;
    const step = () => [FIXED, changeable++, setting++];
    changeable = 0;
    warm(step);
    defineProperty(globalThis, "setting", { writable: false });
    const results = [step(), step()];
    delete globalThis.setting;
    return [results, attempt(step, [])];
  },

  writtenGlobal() {
    globalThis.target = 1;
    const write = (value) => (target = value);
    warm(write, [2]);
    let written;
    defineProperty(globalThis, "target", { set: (value) => (written = value) });
    write(3);
    delete globalThis.target;
    return written;
  },

  generatorWithLoop() {
    function* totals(step) {
      for (let total = 0; ; step = (yield total) ?? step) {
        for (let round = 0; round < 5; round++) total += step;
      }
    }
    const running = totals(1);
    warm(() => running.next());
    return [0.5, "a", 1n, Symbol()].map((step) => attempt(() => running.next(step).value, []));
  },

  // Long enough for compiled code to pause.
  longLoop() {
    let total = 0;
    for (const step of [1, 0.5]) for (let round = 0; round < 150000; round++) total += step;
    return total;
  },
};

const references = {
  overwrittenField: guess((o) => {
    const old = o.x;
    o.x = null;
    return [{ x: -1 }, old];
  }, () => [{ x: { y: 1 } }], [{ x: { y: 2 } }]),
  freedByCall: meanwhile((call, o) => {
    const old = o.x;
    call();
    return old.y;
  }, () => ({ x: { y: ["kept"] } }), (o) => ((o.x = null), void churn())),
  poppedElement: guess((a) => {
    const last = a[0];
    a.pop();
    return [{ x: -1 }, last];
  }, () => [[{ y: 1 }]], [[{ y: 2 }]]),

  // A number that overwrites an object must release it, or these buffers would fill the memory.
  overwrittenObject() {
    const clear = (o) => (o.x = 0);
    const holder = { x: 1 };
    warm(clear, [holder]);
    for (let round = 0; round < 40; round++) {
      holder.x = new ArrayBuffer(16 << 20);
      attempt(clear, [holder]);
    }
    return holder;
  },

  // The only counted reference moves into a cycle, which the collector must not free yet.
  cycleWhileBorrowed() {
    const first = (one) => one;
    const link = (x) => {
      let parent = { child: { x } };
      const child = parent.child;
      child.more = first(parent, (parent = null));
      const one = { x: -1 }, two = { x: -2 }, three = { x: -3 };
      return child.x + one.x + two.x + three.x;
    };
    let wrong = 0;
    for (let x = 0; x < 20000; x++) wrong += link(x) !== x - 6;
    return wrong;
  },

  returnBeforeThrow: () => returnOrThrow((n) => {
    if (n > 0) return n > 1;
    throw 0;
  }),
  objectBeforeThrow: () => returnOrThrow((n) => {
    if (n > 0) return { n };
    throw 0;
  }),
};

// The code of the inlined function ends with its `throw`. Its result must outlast a release.
function returnOrThrow(check) {
  const outer = (n) => {
    const list = [n];
    return check(list[0]);
  };
  const results = [];
  for (let round = 0; round < 150; round++) results.push(attempt(outer, [round % 3]));
  return results.slice(-6);
}

const lasting = {
  lastingInheritedElement: redefine((a) => a[2], [[1]], Array.prototype, 2, { value: 9 }),
  lastingElementSetter: redefine((a) => (a.push(1), a), () => [[1, 2, 3, 4, 5]],
    Array.prototype, 5, { set: Boolean }),

  lastingImmutableBuffer() {
    const write = (t) => (t[0] = 5);
    warm(write, [new Int8Array(1)]);
    const fixed = new Int8Array(new ArrayBuffer(1).transferToImmutable());
    return [attempt(write, [fixed]), fixed];
  },
};

const cases = {
  ...numbers, ...comparisons, ...strings, ...objects, ...arrays, ...calls, ...references,
  ...lasting,
};
