// Timers as node has them (https://nodejs.org/api/timers.html), and `performance`. Nothing ever
// waits: when the script has nothing else to do, the clock of `dates.js` jumps to the next timer.
"use strict";
(function ({ clock, builtIns: { Map } }) {
  const MAX_DELAY_MS = 2 ** 31 - 1;
  // A loop of `setImmediate` may wait for another timer, so this many take a millisecond.
  const IMMEDIATES_PER_MS = 1000;
  // More firings after the end of a call are taken for a timer that sets itself again for ever.
  const MAX_LATE_FIRINGS = 100_000;

  // The timers that will fire, by their number.
  const active = new Map();
  let lastId = 0;
  // How many of them a promise can wait for, and how many of those fire only once.
  let awaitable = 0;
  let finite = 0;

  // A binary heap of firings. That of a cleared timer stays in it, and is skipped.
  let heap = [];
  let lastOrder = 0;
  const isBefore = (one, other) => (one.time - other.time || one.order - other.order) < 0;
  const push = (firing) => {
    let at = heap.length;
    for (; at > 0 && isBefore(firing, heap[(at - 1) >> 1]); at = (at - 1) >> 1) {
      heap[at] = heap[(at - 1) >> 1];
    }
    heap[at] = firing;
  };
  const pop = () => {
    const [first] = heap;
    const last = heap.pop();

    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1], heap[child])) child += 1;
      if (!isBefore(heap[child], last)) break;
      heap[at] = heap[child];
      at = child;
    }
    if (heap.length > 0) heap[at] = last;
    return first;
  };

  const count = (timer, step) => {
    if (!timer.isReferenced) return;
    awaitable += step;
    if (!timer.repeats) finite += step;
  };
  const stop = (timer) => {
    if (active.delete(timer.id)) count(timer, -1);
  };
  const start = (timer) => {
    stop(timer);
    active.set(timer.id, timer);
    count(timer, 1);

    timer.order = ++lastOrder;
    push({ timer, order: timer.order, time: clock.elapsed + timer.delay });
    clock.needsReset = true;
  };

  class Timeout {
    #timer;
    constructor(timer) {
      this.#timer = timer;
    }
    #setReferenced(isReferenced) {
      const step = active.has(this.#timer.id) ? 1 : 0;
      count(this.#timer, -step);
      this.#timer.isReferenced = isReferenced;
      count(this.#timer, step);
      return this;
    }
    ref() {
      return this.#setReferenced(true);
    }
    unref() {
      return this.#setReferenced(false);
    }
    hasRef() {
      return this.#timer.isReferenced;
    }
    refresh() {
      if (!this.#timer.isCleared) start(this.#timer);
      return this;
    }
    close() {
      this.#timer.isCleared = true;
      stop(this.#timer);
      return this;
    }
    [Symbol.toPrimitive]() {
      return this.#timer.id;
    }
  }

  const create = (callback, args, delay, repeats) => {
    if (typeof callback !== "function") throw new TypeError("a timer needs a function");

    const timer = { id: ++lastId, callback, args, delay, repeats, isReferenced: true };
    timer.isFromLoading = clock.loadedAt === undefined;
    timer.handle = new Timeout(timer);
    start(timer);
    return timer.handle;
  };
  const delayOf = (given) => (given >= 1 && given <= MAX_DELAY_MS ? Math.trunc(given) : 1);
  const clear = (handle) => {
    const timeout = handle instanceof Timeout ? handle : active.get(Number(handle))?.handle;
    timeout?.close();
  };

  let immediates = 0;
  const fireNext = () => {
    if (awaitable === 0) return false;
    let firing = pop();
    while (active.get(firing.timer.id)?.order !== firing.order) firing = pop();

    const { timer, time } = firing;
    if (time > clock.elapsed) clock.advanceTo(time);
    if (timer.delay === 0 && ++immediates % IMMEDIATES_PER_MS === 0) {
      clock.advanceTo(clock.elapsed + 1);
    }

    if (timer.repeats) start(timer);
    else stop(timer);
    Reflect.apply(timer.callback, timer.handle, timer.args);
    return true;
  };

  clock.timers = {
    // Returns false if there is none to wait for.
    fireNext,

    // Fires what a call has left behind, because a package may rely on that to clean up.
    finish(runJobs) {
      for (let firings = 0; finite > 0; firings++) {
        if (firings === MAX_LATE_FIRINGS) {
          throw "a timer keeps setting a new one after the function has returned: clear it";
        }
        fireNext();
        runJobs();
      }
    },

    // Every call begins with the same timers, whatever calls its task has made before.
    reset() {
      const left = [...active.values()].sort((one, other) => one.id - other.id);
      heap = [];
      immediates = 0;
      for (const timer of left) {
        if (timer.isFromLoading) start(timer);
        else stop(timer);
      }
    },
  };

  return {
    setTimeout: (callback, delay, ...args) => create(callback, args, delayOf(delay), false),
    setInterval: (callback, delay, ...args) => create(callback, args, delayOf(delay), true),
    setImmediate: (callback, ...args) => create(callback, args, 0, false),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    performance: {
      now: () => clock.readElapsed(),
      get timeOrigin() {
        return clock.readDate() - clock.elapsed;
      },
    },
  };
})
