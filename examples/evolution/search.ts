// An evolutionary search for the longest throw. Volunteers rate each generation.

import { connect } from "manyhands-compute";
import type { Throw } from "./flight.ts";

const FLIGHT = new URL("./flight.ts", import.meta.url);
const GENERATIONS = 5;
const CHILDREN = 16;

// A seeded generator (Park and Miller) makes the search repeatable. Its numbers are from -1 to 1.
let state = 2027;
function random(): number {
  state = (state * 48_271) % 2_147_483_647;
  return (2 * state) / 2_147_483_647 - 1;
}

function mutate({ angle, spin }: Throw): Throw {
  return { angle: angle + 10 * random(), spin: Math.min(Math.abs(spin + 0.2 * random()), 1) };
}

await using hands = connect();
let best: Throw = { angle: 75, spin: 0.8 };

for (let generation = 1; generation <= GENERATIONS; generation++) {
  const population = [best, ...Array.from({ length: CHILDREN - 1 }, () => mutate(best))];
  const { values, verdict } = await hands.all<Throw, number>(FLIGHT, population);

  const longest = Math.max(...values);
  best = population[values.indexOf(longest)] ?? best;
  const how = `${best.angle.toFixed(0)} degrees, spin ${best.spin.toFixed(2)}`;
  console.log(`${generation}: ${longest.toFixed(1)} m at ${how} (${verdict.level})`);
}
