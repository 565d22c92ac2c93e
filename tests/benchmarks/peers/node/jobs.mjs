// node jobs.mjs swim HOST:PORT, or node jobs.mjs bullmq PORT: one process that enqueues jobs and runs them.
// In the work burst/CALLERS/JOBS, each caller enqueues its next job when the last one is stored. The work ends when all jobs have run.
import { serve } from "./rounds.mjs";

const SLOTS = 100;
const [engine, address] = process.argv.slice(2);

// Jobs are tracked by number, so that a job that runs twice can't hide a job that never runs.
const pending = new Set();
let last = 0;
let onAllRun;

function run({ number }) {
  if (pending.delete(number) && pending.size === 0) onAllRun();
}

async function startSwim() {
  const { Swim, handler } = await import("../../../../src/typescript/dist/index.js");
  const swim = new Swim({ servers: [address] });
  const count = handler("burst:count", async (args) => run(args));
  await swim.worker([count], { slots: SLOTS }).start();
  return (number) => swim.enqueue(count, { number });
}

async function startBullMq() {
  const { Queue, Worker } = await import("bullmq");
  const connection = { host: "127.0.0.1", port: Number(address), maxRetriesPerRequest: null };
  const queue = new Queue("burst", { connection });
  await new Worker("burst", async (job) => run(job.data), { connection, concurrency: SLOTS }).waitUntilReady();
  return (number) => queue.add("count", { number });
}

const enqueue = await (engine === "swim" ? startSwim() : startBullMq());

await serve(address, async (_, work) => {
  const [callers, jobs] = work.split("/").slice(1).map(Number);
  const unsent = Array.from({ length: jobs }, () => ++last);
  for (const number of unsent) pending.add(number);
  const allRun = new Promise((resolve) => (onAllRun = resolve));
  const call = async () => {
    while (unsent.length > 0) await enqueue(unsent.pop());
  };
  await Promise.all([allRun, ...Array.from({ length: callers }, call)]);
});
