// A real server with its volunteers, in a temporary folder.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect, type ConnectOptions } from "../src/index.ts";
import { run, type Running, start, until } from "./processes.ts";

interface JobView {
  job_id: string;
  state: string;
  task_count: number;
  trust: number;
}

export class Server implements AsyncDisposable {
  readonly #cleanup = new AsyncDisposableStack();
  readonly folder = this.#cleanup.use(mkdtempDisposableSync(join(tmpdir(), "server-"))).path;
  readonly data = join(this.folder, "data");
  url = "";

  static async serve(...flags: string[]): Promise<Server> {
    return await Server.start("serve", "--listen=127.0.0.1:0", ...flags);
  }

  static async start(...args: string[]): Promise<Server> {
    const server = new Server();
    server.url = await server.#start([...args, `--data=${server.data}`]).firstLine();
    return server;
  }

  /** The variables that lead a script to this server. */
  get variables(): Record<string, string> {
    return { MANYHANDS_URL: this.url, MANYHANDS_DATA: this.data };
  }

  connect(options: ConnectOptions = {}): Client {
    return connect({ url: this.url, data: this.data, ...options });
  }

  addVolunteer(name: string, ...flags: string[]): void {
    const data = join(this.folder, name);
    this.#start(["volunteer", `--url=${this.url}`, `--data=${data}`, "--slots=2", ...flags]);
  }

  /** What a command prints with `--json`. */
  async ask(...args: string[]): Promise<unknown> {
    const env = { ...process.env, ...this.variables };
    return JSON.parse((await run("manyhands", [...args, "--json"], { env })).stdout);
  }

  /** The jobs of all submitters, from the newest to the oldest. */
  async jobs(): Promise<JobView[]> {
    return (await this.ask("job", "list")) as JobView[];
  }

  async job(id: string | null): Promise<JobView | undefined> {
    return (await this.jobs()).find((job) => job.job_id === id);
  }

  async untilCancelled(id: string): Promise<void> {
    await until(async () => (await this.job(id))?.state === "cancelled");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup.disposeAsync();
  }

  #start(args: string[]): Running {
    return this.#cleanup.use(start("manyhands", args));
  }
}
