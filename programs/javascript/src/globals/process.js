// What packages for browsers expect of `process`. It names no version of node, so that they do not
// look for node's other modules.
"use strict";
(function ({ host, hints, clock }) {
  const nanoseconds = () => clock.readElapsed() * 1e6;
  const hrtime = ([seconds, rest] = [0, 0]) => {
    const passed = nanoseconds() - seconds * 1e9 - rest;
    return [Math.floor(passed / 1e9), passed % 1e9];
  };
  hrtime.bigint = () => BigInt(nanoseconds());

  const write = (text) => {
    host.note(`${text}`.replace(/\n$/, "").toWellFormed());
    return true;
  };

  const process = {
    browser: true,
    title: "browser",
    platform: "browser",
    version: "",
    versions: {},
    env: {},
    argv: [],
    stdout: { write },
    stderr: { write },
    hrtime,
    uptime: () => clock.readElapsed() / 1000,
    cwd: () => "/",
    nextTick: (callback, ...args) => queueMicrotask(() => callback(...args)),
    emitWarning: (warning) => void write(warning),
    exit: () => hints.refuse("process.exit() is not available in functions: return or throw"),
  };
  // A task has none of the events of a process.
  for (const name of ["on", "once", "off", "addListener", "removeListener"]) {
    process[name] = () => process;
  }
  return { process };
})
