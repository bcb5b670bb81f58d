// The arguments of the random functions: tame ones for warming up, and odd ones for afterwards.
// Each entry makes a new value, because the functions change their arguments.
function makeValues(random, Point, note, proxyOf) {
  const oneOf = (...values) => () => random.pick(values);
  const between = (least, most) => () => least + random.below(most - least + 1);
  const digit = between(1, 9);
  const digits = (length) => Array.from({ length }, digit);
  const logged = (name, value) => () => (note(name), value);
  const define = Object.defineProperty;

  const point = () => new Point(digit(), digit());
  const linked = () => Object.assign(point(), { next: point() });
  const literal = () => ({ x: digit(), y: digit(), z: digit(), next: null, sum: Math.random });
  const dictionary = () => {
    const object = Object.assign(point(), { gone: 1 });
    delete object.gone;
    return object;
  };
  const rope = () => "ab".repeat(300) + "e".repeat(600 + digit());
  const typed = (Type) => () => Type.from(digits(8));
  const TYPES = [
    Int8Array, Uint8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array,
    Float32Array, Float64Array,
  ];
  const resizable = (Type) => () => new Type(new ArrayBuffer(64, { maxByteLength: 128 })).fill(3);

  const integers = [
    digit, digit, between(0, 7), between(-9, 9), between(-9, -1), between(1e9, 2e9),
    () => 2 ** 40 + digit(), oneOf(1, 2, 2 ** 31, 2 ** 33),
  ];
  const tame = {
    i: integers,
    j: [digit, between(1, 3), between(0, 7), between(-3, 3)],
    x: [() => digit() + 0.25, () => digit() / 2, () => 0.1 - digit(), ...integers.slice(2, 5)],
    k: [between(0, 2), between(0, 2), oneOf(0, 2), between(0, 9), oneOf("x", "y")],
    s: [
      oneOf("abcdefghijkl", "banana bread"), oneOf("abcdefghijkl", "e1\xe9 and more"),
      oneOf("ab\u20acdefghijk", "abcdefghijkl"), rope,
    ],
    o: [point, point, linked, literal, dictionary, () => random.pick([point, linked, literal])()],
    a: [
      () => digits(9), () => digits(9), () => digits(3), () => digits(9).map((item) => item / 4),
      () => [literal(), ...digits(8)],
    ],
    t: [...TYPES.map(typed), resizable(random.pick(TYPES))],
  };

  const edges = oneOf(
    0, 0, -0, -0, 1, -1, -1, -2, -8, 31, 32, 100, 255.5, 256, 0.5, -0.5, 2.5, 0.49999999999999994,
    NaN, Infinity, -Infinity, 2 ** 31 - 1, 2 ** 31, -(2 ** 31), -(2 ** 31) - 1, 2 ** 32,
    2 ** 32 + 1, 94906267, 2 ** 52 + 1, 2 ** 53 - 1, 2 ** 53, 1 - 2 ** 53, 2 ** 63, -(2 ** 63),
    2 ** 64 + 4096, 1e300, 5e-324,
  );
  const strangers = [
    oneOf(undefined, null, true, false, "", "3", "a", 1n, 0n), oneOf(undefined, null, true, "7"),
    () => Symbol("odd"), () => ({ valueOf: logged("valueOf", digit()) }), () => [digit()],
  ];
  const odd = {
    i: [edges],
    j: [edges],
    x: [edges],
    k: [oneOf(-1, -0, 1, 3, 7, 8, 9, 12, 20, 1.5, NaN, 2 ** 33, "1", "x", "length", true, null)],
    s: [
      oneOf("", "a", "ab", "\u20acb\u20acdefghijk", "a\ud83d\ude00bcdefghij", "\xff\0bcdefghijk"),
      rope, () => `\u20ac${rope()}`, () => "abcdefgh".repeat(300).slice(3, 2000),
      () => Object("abcdefghijkl"), () => ["a", "b", "c"].join(""),
    ],
    o: [
      ...tame.o, () => Object.freeze(point()), () => Object.preventExtensions(point()),
      () => ({ y: 1, x: edges() }), () => new Point(edges(), edges()), () => new Point(rope(), [1]),
      () => Object.create(point()), () => Object.create(null), () => proxyOf(point()),
      () => Object.create(proxyOf(point())), () => Object.assign([1], literal()),
      () => define(point(), "x", { get: logged("get x", 4), set: logged("set x") }),
      () => define(point(), "y", { writable: false }),
      () => Object.setPrototypeOf(new Map(), Point.prototype),
    ],
    a: [
      ...tame.a, () => [], () => [1, , 3, , 5], () => Array(5), () => Object.freeze(digits(4)),
      () => Object.preventExtensions(digits(2)), () => [edges(), edges(), edges(), edges()],
      () => [rope(), {}, null, 1n], () => Object.assign(digits(2), { length: 4 }),
      () => define(digits(3), "length", { writable: false }), () => proxyOf(digits(3)),
      () => define(digits(3), 1, { get: logged("get 1", 4) }), typed(Int32Array),
      () => Object.setPrototypeOf(digits(3), null), () => ({ 0: 1, 1: 2, length: 2 }),
      () => Object.assign(digits(3), { [Symbol.iterator]: () => [7, 8].values() }),
    ],
    t: [
      ...tame.t, typed(Float16Array), () => new BigInt64Array(8), () => new Int32Array(1),
      () => Float64Array.of(edges(), edges(), edges()), () => Uint32Array.of(-1, 2 ** 31, 0),
      () => digits(8), () => define(new Int32Array(8), "length", { value: 2 }),
    ],
  };

  // A parameter is tame in the same way throughout one program.
  const names = Object.keys(tame);
  const makers = names.map((name) => random.pick(tame[name]));
  const tameArgs = () => makers.map((make) => make());

  // A guard is only reached if the earlier ones hold, so most arguments stay tame.
  function oddArgs() {
    const args = tameArgs();
    for (let left = 1 + random.below(2); left > 0; left--) {
      const at = random.pick([0, 0, 1, 1, 2, 2, 3, 4, 5, 6, 7]);
      args[at] = random.pick(random.below(5) === 0 ? strangers : odd[names[at]])();
    }
    return args;
  }
  return { tameArgs, oddArgs };
}
