// node graphile.mjs PORT: the workload and protocol of Swim.Load/BulkApplication.cs on Graphile Worker, with PostgreSQL on that port.
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { Logger, makeWorkerUtils, run } from "graphile-worker";

const batchSize = 1000;
const port = Number(process.argv[2]);
const sent = [];

async function send({ id }) {
  sent.push(id);
}

const options = { connectionString: `postgres://postgres@127.0.0.1:${port}/postgres`, logger: new Logger(() => () => {}) };
// The local queue and the two delays turn on batching, which is off by default.
const worker = { concurrentJobs: 100, localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };
await run({ ...options, preset: { worker }, taskList: { send }, crontab: "" });
const utils = await makeWorkerUtils(options);

console.log(`ready ${port}`);
for await (const line of createInterface({ input: process.stdin })) {
  const [firstId, count, bytes] = line.split(" ").map(Number);
  const job = (id) => ({ identifier: "send", payload: { id, text: randomBytes(bytes / 2).toString("hex") } });
  for (let stored = 0; stored < count; stored += batchSize) {
    await utils.addJobs(Array.from({ length: Math.min(batchSize, count - stored) }, (_, at) => job(firstId + stored + at)));
  }
  console.log(JSON.stringify(sent.splice(0)));
}
process.exit(0);
