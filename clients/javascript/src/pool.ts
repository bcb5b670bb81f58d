// The process `manyhands pool`, which signs, posts and verifies all jobs of a client.

import { Child, keepAlive } from "./child.ts";
import { ManyhandsError } from "./error.ts";
import { errorOf, type Event, PROTOCOL, type Reply } from "./protocol.ts";

/** A command that the pool runs. It has one reader. */
export class Request {
  /** The request then ends with the error `cancelled`, unless it has ended already. */
  readonly cancel: () => void;
  readonly #replies: (Reply | ManyhandsError)[] = [];
  #wake = () => {};

  constructor(cancel: () => void) {
    this.cancel = cancel;
  }

  push(reply: Reply | ManyhandsError): void {
    this.#replies.push(reply);
    this.#wake();
  }

  /** The next value that the command prints, or `undefined` once it has succeeded. */
  async next(onEvent: (event: Event) => void = () => {}): Promise<unknown> {
    for (;;) {
      const reply = this.#replies.shift();
      if (!reply) await keepAlive(new Promise<void>((resolve) => (this.#wake = resolve)));
      else if (reply instanceof ManyhandsError) throw reply;
      else if (reply.error) throw errorOf(reply.error);
      else if (reply.event) onEvent(reply.event);
      else if (reply.done) return undefined;
      else if (reply.value !== undefined) return reply.value;
    }
  }

  /** Reads the request to its end, and returns its last value. */
  async finish(onEvent?: (event: Event) => void): Promise<unknown> {
    let last;
    for (let value; (value = await this.next(onEvent)) !== undefined;) last = value;
    return last;
  }
}

/** The process starts with the first request, and again if it was killed. */
export class Pool {
  readonly #command: string;
  readonly #flags: string[];
  readonly #onEvent: (event: Event) => void;
  readonly #requests = new Map<number, Request>();
  #nextId = 0;
  #child: Child | undefined;
  #isClosed = false;

  /** `onEvent` gets the events that belong to no request. */
  constructor(command: string, flags: string[], onEvent: (event: Event) => void) {
    this.#command = command;
    this.#flags = flags;
    this.#onEvent = onEvent;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The pool owns the request's job, and so cancels it when this script ends. */
  request(run: string[], folder?: string): Request {
    if (this.#isClosed) throw new ManyhandsError("cancelled", "the client is closed");
    const child = (this.#child ??= this.#start());

    const id = this.#nextId++;
    const request = new Request(() => child.send(JSON.stringify({ cancel: id })));
    this.#requests.set(id, request);
    child.send(JSON.stringify({ id, run, folder, own: true }));
    return request;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#failRequests(new ManyhandsError("cancelled", "the client is closed"));

    // For example, it could not reach the server to cancel a job.
    const error = await this.#child?.close();
    if (error) this.#onEvent({ code: "warning", message: error.message });
  }

  #start(): Child {
    const args = ["pool", "--json", ...this.#flags];
    const child = new Child(this.#command, args, (line) => this.#receive(line));
    void child.ended.then((error) => {
      this.#child = undefined;
      this.#failRequests(error);
    });
    return child;
  }

  #receive(line: string): void {
    const reply = JSON.parse(line) as Reply;
    if (reply.id !== null) {
      this.#requests.get(reply.id)?.push(reply);
      if (reply.done || reply.error) this.#requests.delete(reply.id);
    } else if (reply.event) {
      this.#onEvent(reply.event);
    } else if (reply.ready && reply.ready.protocol !== PROTOCOL) {
      const message = `manyhands ${reply.ready.version} needs a newer version of this package`;
      this.#failRequests(new ManyhandsError("command_failed", message));
      void this.#child?.close();
    }
  }

  #failRequests({ code, message }: ManyhandsError): void {
    // Each gets its own error, because its reader adds the ID of its job.
    for (const request of this.#requests.values()) request.push(new ManyhandsError(code, message));
    this.#requests.clear();
  }
}
