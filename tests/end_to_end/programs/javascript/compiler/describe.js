// Describes a value exactly, without running any of its getters or traps. `targets` has the target
// of each proxy.
function describe(value, targets, seen = [], depth = 0) {
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "string") return JSON.stringify(value.replace(/(..)\1{9,}/gs, shorten));
  if (typeof value === "function") return "function";
  if (Object(value) !== value) return Object.is(value, -0) ? "-0" : String(value);

  // A program can make a list that is too long for this recursion.
  if (depth > 12) return "...";
  if (seen.includes(value)) return `@${seen.indexOf(value)}`;
  seen.push(value);
  const inner = (part) => describe(part, targets, seen, depth + 1);
  if (targets.has(value)) return `proxy ${inner(targets.get(value))}`;
  if (Error.isError(value)) return `${value} ${places(value.stack)}`;

  const isList = Array.isArray(value) || ArrayBuffer.isView(value);
  const isObvious = (key, at) => Array.isArray(value) && key === "length" && value.length === at;
  const keys = Reflect.ownKeys(value).filter((key, at) => !isObvious(key, at));
  const parts = keys.map((key, at) => {
    const property = Reflect.getOwnPropertyDescriptor(value, key);
    const name = isList && key === `${at}` ? "" : `${String(key)}:`;
    return name + (Object.hasOwn(property, "value") ? inner(property.value) : "accessor");
  });
  return isList ? `[${parts}]` : `{${parts}}`;

  function shorten(repeated, pair) {
    return `<${repeated.length / 2} times ${pair}>`;
  }

  // The names and positions of the innermost calls.
  function places(stack) {
    return stack.split("\n", 3).join("").replace(/\s+at /g, "<");
  }
}
