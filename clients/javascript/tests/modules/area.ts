// A module with an import, for the tests.

import { square } from "./square.ts";

export default (radius: number): number => square(radius) * Math.PI;
