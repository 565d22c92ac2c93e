// node restate.mjs PORT: [a, b] -> c -> [d, e], or five in a row, as durable steps of Restate.
// The work entity/KEYS is that of tests/benchmarks/Swim.Load/Counters.cs, on virtual objects.
// Its ingress is on PORT, and its admin API on the next.
import { Agent, request as httpRequest } from "node:http";
import { createServer } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker, isMainThread, workerData } from "node:worker_threads";
import { serve } from "./rounds.mjs";

const TRIES_MAX = 120;

// Node.js 20 lacks it.
Promise.withResolvers ??= () => {
  const parts = {};
  parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
  return parts;
};

async function serveSteps(port) {
  const restate = await import("@restatedev/restate-sdk");
  const run = async (context) => {
    const step = (name) => context.run(name, async () => 1);
    await restate.RestatePromise.all([step("a"), step("b")]);
    await step("c");
    await restate.RestatePromise.all([step("d"), step("e")]);
    return 1;
  };
  const count = async (context, number) => {
    for (let step = 0; step < 5; step++) number = await context.run("next", async () => number + 1);
    return number;
  };
  const services = [restate.workflow({ name: "dag", handlers: { run } }), restate.workflow({ name: "count", handlers: { run: count } })];
  const add = async (context, amount) => {
    const sum = ((await context.get("count")) ?? 0) + amount;
    context.set("count", sum);
    return sum;
  };
  services.push(restate.object({ name: "counter", handlers: { add } }));
  createServer(restate.createEndpointHandler({ services, logger: () => {} })).listen(port, "127.0.0.1");
}

async function post(port, path, body) {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${port}${path}`, request);
  const text = await response.text();
  if (!response.ok) throw new Error(text);
}

const agent = new Agent({ keepAlive: true });
const tallies = [];

// This uses node:http because fetch needs several times as much CPU time, which the server would lack.
async function addOne(port, key) {
  const tally = (tallies[key] ??= { sent: 0, replies: new Set() });
  tally.sent++;
  const reply = await new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json" };
    const read = (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk)).on("end", () => resolve(text)).on("error", reject);
    };
    httpRequest(`http://127.0.0.1:${port}/counter/${key}/add`, { method: "POST", headers, agent }, read).on("error", reject).end("1");
  });
  const count = Number(reply);
  if (!(count >= 1 && count <= tally.sent) || tally.replies.has(count)) throw new Error(`Counter ${key} returned ${reply}.`);
  tally.replies.add(count);
}

async function untilDone(call) {
  for (let tries = 1; ; tries++) {
    try {
      return await call();
    } catch (fault) {
      if (tries === TRIES_MAX) throw fault;
      await sleep(500);
    }
  }
}

if (isMainThread) {
  const port = Number(process.argv[2]);
  // The steps have a thread of their own, whose output is not ours.
  new Worker(new URL(import.meta.url), { workerData: port + 3, stdout: true }).stdout.resume();
  await untilDone(() => post(port + 1, "/deployments", { uri: `http://127.0.0.1:${port + 3}`, force: true }));
  await untilDone(() => post(port, `/dag/first-${Date.now()}/run`, 0));
  await serve(port, (number, work) =>
    work.startsWith("entity/")
      ? addOne(port, number % Number(work.split("/")[1]))
      : post(port, `/${work === "dag" ? "dag" : "count"}/${number}/run`, number));
} else {
  await serveSteps(workerData);
}
