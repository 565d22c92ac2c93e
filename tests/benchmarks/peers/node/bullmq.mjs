// node bullmq.mjs PORT: [a, b] -> c -> [d, e] on BullMQ. A flow is a tree, so c adds a second flow, whose root tells of the end.
import { FlowProducer, Worker } from "bullmq";
import { serve } from "./rounds.mjs";

const port = Number(process.argv[2]);
const connection = { host: "127.0.0.1", port, maxRetriesPerRequest: null };
const flows = new FlowProducer({ connection });
const opts = { removeOnComplete: true };
const waiting = new Map();

function addAfterTwo(queueName, data) {
  const step = (name) => ({ name, queueName: "step", opts });
  return flows.add({ name: queueName, queueName, data, opts, children: [step("first"), step("second")] });
}

function work(queueName, handle) {
  return new Worker(queueName, handle, { connection, concurrency: 100 });
}

work("step", async () => 1);
work("middle", async (job) => {
  await addAfterTwo("end", job.data);
});
work("end", async (job) => {
  waiting.get(job.data.number)?.();
  waiting.delete(job.data.number);
});

await serve(port, async (number) => {
  const ended = new Promise((resolve) => waiting.set(number, resolve));
  await addAfterTwo("middle", { number });
  await ended;
});
