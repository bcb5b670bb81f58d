// Makes the source of a random program from the rules of `grammar.js`.
function makeSource(random, rules) {
  const PARAMETERS = "i, j, x, k, s, o, a, t";
  const callable = [];
  let isPlain = true;

  function expand(text, depth) {
    return text.replace(/#(\w+)/g, (_, name) => {
      if (name === "call") return call(depth);

      const { ends, plain, other } = rules[name];
      const isEnd = !plain || depth <= 0 || random.below(name === "statement" ? 2 : 5) === 0;
      const isOther = other && !isPlain && random.below(4) === 0;
      const form = random.pick(isEnd ? ends : isOther ? other : plain);

      // Even the innermost statements have expressions with operators. Rules without a choice of
      // depth use none up.
      if (!plain) return expand(form, depth);
      return expand(form, name === "statement" && isEnd ? 1 + random.below(2) : depth - 1);
    });
  }

  function call(depth) {
    if (callable.length === 0) return "j";
    const args = random.pick([PARAMETERS, "#integer, j, #number, k, s, #object, #array, t"]);
    return `${random.pick(callable)}(${expand(args, depth - 1)})`;
  }

  function declare(name, statements) {
    const declaration = random.pick(["let", "var"]);
    const lines = [
      `function ${name}(${PARAMETERS}) {`,
      `  ${declaration} n = j, m = x, u = s, p = o, b = a, steps = 0;`,
      ...statements.map((statement) => `  ${expand(statement, 2)}`),
      "}",
    ];
    callable.push(name);
    return lines.join("\n");
  }

  const some = (most) => Array(random.below(most + 1)).fill("#statement");
  const functions = [];
  const mainStatements = ["#statement", ...some(3)];
  for (const name of ["first", "second"].slice(0, random.below(3))) {
    functions.push(declare(name, [...some(2), "#ending"]));
    mainStatements.splice(random.below(mainStatements.length + 1), 0, "#use");
    isPlain = random.below(2) === 0;
  }
  isPlain = random.below(4) === 0;
  functions.push(declare("main", [...mainStatements, "return [n, m, u, p, b, i, #any];"]));

  return `(function (note, poke, hook) {
${random.pick(['"use strict";', ""])}
let shared = 1, kept = { x: 1, y: 2 };
class Point {
  constructor(x, y) { this.x = x; this.y = y; }
  sum() { return this.x - this.y; }
  get double() { return this.x * 2; }
}
class Heir extends Point {
  z = 3;
  constructor(x, y) { super(y, x); }
  sum() { return super.sum() - this.z; }
}
function recurse(depth, value) { return depth > 0 ? recurse(depth - 1, value - depth) * 2 : value; }
function count(first, ...rest) { return first - rest.length - arguments.length; }
function mapped(first, second) { arguments[0] = second; return first - arguments[1]; }
function* produce(items, start) {
  for (const item of items) {
    let total = start;
    for (let r = 0; r < 3; r++) total -= item * r;
    try { yield total; } finally { shared--; }
  }
}
${functions.join("\n")}
return { main, Point, state: () => [shared, kept] };
})`;
}
