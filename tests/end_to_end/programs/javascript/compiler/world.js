// Changes to what compiled code may have assumed. They happen before a call or in the middle of it.
function makeWorld(Point, note) {
  const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf } = Reflect;
  const { setPrototypeOf } = Reflect;
  const iterators = getPrototypeOf([].values());
  const typedArrays = getPrototypeOf(Int8Array.prototype);
  const { next } = iterators;

  // Undoing uses no arrays, whose methods may be among the changes.
  let undo = () => {};
  function onUndo(action) {
    const earlier = undo;
    undo = () => (action(), earlier());
  }

  function redefine(owner, key, descriptor) {
    const old = getOwnPropertyDescriptor(owner, key);
    onUndo(() => (old ? defineProperty(owner, key, old) : deleteProperty(owner, key)));
    if (descriptor) defineProperty(owner, key, { configurable: true, ...descriptor });
    else deleteProperty(owner, key);
  }
  const replace = (owner, key, value) => redefine(owner, key, { value, writable: true });
  const logged = (name, value) => () => (note(name), value);
  const intercept = (owner, key) =>
    redefine(owner, key, { get: logged(`get ${key}`, 6), set: logged(`set ${key}`) });

  function replaceAll(owner, keys) {
    for (const key of keys.split(" ")) replace(owner, key, logged(key, 2.5));
  }

  // Each gets the arguments `o`, `a` and `t` of the call. It may throw if they are odd.
  const changes = [
    () => replaceAll(Math, "floor ceil trunc round abs min max imul clz32 sqrt sin pow random"),
    () => replace(Math, "floor", Math.ceil),
    () => replace(Math, "min", Math.max),
    () => replaceAll(String.prototype, "charCodeAt charAt"),
    () => replaceAll(Array.prototype, "push pop"),
    () => replace(Array.prototype, "pop", Array.prototype.shift),
    () => replace(Array.prototype, Symbol.iterator, Array.prototype.keys),
    () => replace(iterators, "return", logged("return", {})),
    () => replace(iterators, "next", function () { return note("next"), next.call(this); }),
    () => intercept(typedArrays, "length"),
    () => intercept(Object.prototype, "z"),
    () => intercept(Object.prototype, "next"),
    () => intercept(Point.prototype, "x"),
    () => redefine(Point.prototype, "y", { value: 8, writable: false }),
    () => replace(Object.prototype, "inherited", 5),
    () => replace(Point.prototype, "inherited", "own"),
    () => replaceAll(Point.prototype, "sum"),
    () => redefine(Point.prototype, "sum", undefined),
    () => {
      onUndo(() => setPrototypeOf(Point.prototype, Object.prototype));
      setPrototypeOf(Point.prototype, { z: 4, inherited: 0.5 });
    },
    () => replaceAll(globalThis, "helper"),
    () => replace(globalThis, "level", "high"),
    () => intercept(globalThis, "level"),
    () => redefine(globalThis, "level", { writable: false }),
    () => redefine(globalThis, "level", undefined),
    () => {
      onUndo(() => (tally = 0));
      tally = { valueOf: logged("tally", 1) };
    },
    (o) => Object.freeze(o),
    (o) => Object.preventExtensions(o),
    (o) => delete o.x,
    (o) => Object.assign(o, { w: 1, v: 2, u: 3, x: [1.5], next: null }),
    (o) => defineProperty(o, "y", { get: logged("get y", 2) }),
    (o) => setPrototypeOf(o, { z: 9, sum: logged("sum", 1) }),
    (_, a) => (a.length = 1),
    (_, a) => delete a[1],
    (_, a) => Object.freeze(a),
    (_, a) => a.push(0.5, "b", 3, 4, 5, 6, 7, 8, 9, 10, 11, 12),
    (_, a) => a.fill("c"),
    (_o, _a, t) => t.buffer.transfer(),
    (_o, _a, t) => t.buffer.resize(8),
    (_o, _a, t) => t.buffer.resize(128),
  ];

  // The engine turns off a fast path for the rest of the run after one of these.
  const lastingChanges = [
    () => intercept(Array.prototype, 9),
    () => replace(Object.prototype, 1, 7),
  ];

  function restore() {
    undo();
    undo = () => {};
  }
  return { changes, lastingChanges, restore };
}
