// node dbos.mjs PORT: five durable steps in a row in DBOS, whose PostgreSQL is on that port.
import { DBOS } from "@dbos-inc/dbos-sdk";
import { serve } from "./rounds.mjs";

const port = Number(process.argv[2]);

async function count(number) {
  for (let step = 0; step < 5; step++) number = await DBOS.runStep(async () => number + 1, { name: "next" });
  return number;
}

const workflow = DBOS.registerWorkflow(count);
DBOS.setConfig({ name: "load", systemDatabaseUrl: `postgresql://postgres@127.0.0.1:${port}/load`, logLevel: "error", runAdminServer: false });
await DBOS.launch();
await serve(port, (number) => workflow(number));
