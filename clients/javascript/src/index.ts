// Runs JavaScript functions on the volunteers of a Manyhands server. See docs/node-client.md.

export { type Client, connect } from "./client.ts";
export { type ErrorCode, ManyhandsError } from "./error.ts";
export { local } from "./local.ts";
export type * from "./types.ts";
