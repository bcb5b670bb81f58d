// The error that this package throws.

import type { Verdict } from "./types.ts";

/** docs/node-client.md explains them. Newer commands may have more. */
export type ErrorCode =
  | "captured_variable"
  | "unsupported_value"
  | "task_failed"
  | "command_failed"
  // The kinds of errors of `manyhands pool`.
  | "usage"
  | "not_found"
  | "auth"
  | "conflict"
  | "unreachable"
  | "verification_failed"
  | "lost"
  | "cancelled"
  | "failed";

export class ManyhandsError extends Error {
  override readonly name = "ManyhandsError";
  readonly code: ErrorCode;
  /** The job, if one was posted. */
  declare jobId?: string;
  /** For `task_failed`: the positions of the task's inputs. */
  declare indexes?: number[];
  /** For `task_failed`: the end of what the task has logged. Nobody has voted on it. */
  declare log?: string;
  /** For `verification_failed`, if there is one. */
  declare verdict?: Verdict;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
