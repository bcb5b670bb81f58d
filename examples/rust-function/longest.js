import init, { steps } from "./collatz.js";

await init();

export function mapValue(start) {
  return { start, steps: steps(start) };
}

export function reduceValues(all) {
  return all.reduce((longest, next) => (next.steps > longest.steps ? next : longest));
}
