// Chooses the functions that the stages call, once the script has run. `read` returns one of its
// variables, and `last` is its last expression.
"use strict";
(function ({ source, read, last, exports, isModule }) {
  // Of each kind, the first name that a script has counts.
  const TEXT_NAMES = ["mapLines", "map", "mapRows", "mapRow"];
  const VALUE_NAMES = ["mapBatch", "mapValue"];

  const callable = (value) => (typeof value === "function" ? value : undefined);
  const exported = (name) => callable(exports[name] ?? exports.default?.[name]);
  const own = (name) => callable(read(name));
  const offered = (name) => exported(name) ?? (isModule ? undefined : own(name));
  const any = (name) => exported(name) ?? own(name);
  const uses = (run, name) => `${run}`.split(/[^\w$]+/).includes(name);

  const byDefault = callable(exports.default ?? exports);
  const isExported = (run) =>
    run === byDefault || [...TEXT_NAMES, ...VALUE_NAMES].some((name) => exported(name) === run);

  // A module may have a helper of this name, which takes more than the lines.
  const reduce = offered("reduce") ?? (own("reduce")?.length < 2 ? own("reduce") : undefined);
  const reduceValues = any("reduceValues");

  // In `module.exports = function mapValue() {}`, the name is no variable.
  const valueFunction = (name) =>
    any(name) ?? [byDefault, callable(last)].find((run) => run?.name === name);
  const valueName = VALUE_NAMES.find(valueFunction);
  const onValues = valueName && valueFunction(valueName);

  // Whether the last expression is a statement such as `line => line`, and not the value of an
  // assignment such as `Grid.prototype.draw = function () {}`.
  const standsAlone = (run) => {
    const before = source.slice(0, source.lastIndexOf(`${run}`)).slice(-200);
    return run.name === "" && !/([=:,]|return)[\s(]*$/.test(before);
  };

  // A default export or a last expression counts as `map`, unless it has another role.
  const namedMaps = [onValues, any("mapRows"), any("mapRow")].filter((run) => run);
  const isLastMap = callable(last) && (namedMaps.length === 0 || standsAlone(last));
  const unnamed = byDefault ?? (isLastMap ? last : undefined);
  const candidates = [offered, own].flatMap((find) => TEXT_NAMES.map((name) => [name, find(name)]));
  if (![reduce, ...namedMaps].includes(unnamed)) candidates.splice(2, 0, ["map", unnamed]);
  const [textName, onText] = candidates.find(([, run]) => run) ?? ["map"];

  // In a script with both kinds, one of them is a helper.
  const prefersValues = () => {
    if (isExported(onValues) !== isExported(onText)) return isExported(onValues);
    if (uses(onText, valueName)) return false;

    // Only a helper takes several parameters.
    const isHelper = (run) => run.length > 1;
    if (isHelper(onText) !== isHelper(onValues)) return isHelper(onText);
    throw `the script has both ${textName} and ${valueName}: rename the one that is a helper`;
  };

  if (onValues && (!onText || prefersValues())) {
    if ((reduce || any("reduceValue")) && !reduceValues) {
      const other = reduce ? "reduce" : "reduceValue";
      throw `beside mapValue or mapBatch, ${other} must be named reduceValues`;
    }

    const kind = { getsValues: true, getsRows: false, getsAll: valueName === "mapBatch" };
    return { name: valueName, map: onValues, reduce: reduceValues, read, ...kind };
  }

  if (onText && reduceValues && !reduce && !uses(onText, "reduceValues")) {
    throw `reduceValues is never called beside ${textName}: write mapValue, or rename it to reduce`;
  }

  const getsAll = textName.endsWith("s");
  const kind = { getsValues: false, getsRows: textName.includes("Row"), getsAll };
  return { name: textName, map: onText, reduce, read, ...kind };
})
