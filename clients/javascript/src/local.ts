// A client with a server and volunteers of its own, for trying things out.

import { Child, keepAlive } from "./child.ts";
import { Client } from "./client.ts";
import { ManyhandsError } from "./error.ts";
import { GUARD, type Started } from "./guard.ts";
import type { LocalOptions } from "./types.ts";

/**
 * Starts a server with volunteers on this machine, and returns a client for it. The server and its
 * data are gone when the client is closed or the script ends.
 */
export async function local(options: LocalOptions = {}): Promise<Client> {
  const { command = "manyhands", volunteers = 3 } = options;
  if (!Number.isInteger(volunteers) || volunteers < 2) {
    throw new ManyhandsError("usage", "a result needs at least 2 volunteers");
  }

  const started = Promise.withResolvers<Started>();
  const server = new Child(process.execPath, [GUARD, command, String(volunteers)], (line) => {
    started.resolve(JSON.parse(line) as Started);
  });
  void server.ended.then(started.reject);

  return new Client({ ...options, ...(await keepAlive(started.promise)) }, server);
}
