// The lines that `manyhands pool` prints, as far as this package reads them. See
// docs/reference/pool.md and docs/reference/results.md.

import { type ErrorCode, ManyhandsError } from "./error.ts";
import type { Verdict } from "./types.ts";

export const PROTOCOL = 1;

export interface Reply {
  id: number | null;
  ready?: { protocol: number; version: string };
  value?: unknown;
  event?: Event;
  done?: true;
  error?: { kind: ErrorCode; message: string; verdict?: Verdict | null };
}

export interface Event {
  code: string;
  message: string;
  job_id?: string | null;
}

/** The value of `job submit`. The other fields come from a trial. */
export interface Posted {
  job_id: string;
  /** The number of calls in the first task. */
  first_count?: number | null;
  call_fuel?: number | null;
}

/** A value of `job results --stream`. Lines with none of these fields can be ignored. */
export type ResultLine = TaskLine | { provisional: Summary } | { summary: Summary };

export interface TaskLine {
  task: number;
  state: "ok" | "failed" | "undecided";
  stdout: { text?: string } | null;
  input: { text?: string } | null;
  error: string | null;
  log: string | null;
}

export interface Summary {
  verdict: Verdict;
}

export function errorOf({ kind, message, verdict }: NonNullable<Reply["error"]>): ManyhandsError {
  const error = new ManyhandsError(kind, message);
  if (verdict) error.verdict = verdict;
  return error;
}
