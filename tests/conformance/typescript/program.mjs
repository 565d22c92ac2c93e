// The TypeScript package's conformance program. ../README.md is its contract.
import { existsSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildWorkflow, handler, PermanentError, RetryableError, Snooze, Swim } from '../../../src/typescript/dist/index.js';

// The write is synchronous, because a handler may block the event loop right afterward.
const print = (value) => writeSync(1, `${JSON.stringify(value)}\n`);

async function wait({ gate }, { id, signal }) {
  print({ event: 'started', id });
  try {
    while (!existsSync(gate)) await sleep(20, undefined, { signal });
  } catch (error) {
    print({ event: 'stopping', id });
    throw error;
  }
  return 'opened';
}

const limits = {
  attempts: 3,
  timeout: '45s',
  heartbeatTimeout: '20s',
  concurrency: 4,
  rate: '10/min',
  rateBy: 'tenant',
  fairnessBy: 'tenant',
  circuitBreaker: 'mail',
  breakAfter: 7,
  breakFor: '60s',
  sensitive: ['tenant'],
  inputSchema: { type: 'object', properties: { tenant: { type: 'string' } }, required: ['tenant'] },
};

const handlers = [
  handler('test:echo', ({ value }) => value),
  handler('test:whole', (value) => value),
  handler('test:nothing', () => {}),
  handler('test:context', (_, job) => ({
    namespace: job.namespace,
    workflowId: job.id,
    taskId: job.taskId,
    attempt: job.attempt,
    lastAttempt: job.isLastAttempt ?? null,
    idempotencyKey: job.idempotencyKey,
    fencingToken: String(job.fencingToken),
    headers: job.headers,
    checkpoint: job.checkpoint ?? null,
  })),
  handler('test:fail', ({ code, message, permanent, retryAfterMs }) => {
    throw permanent ? new PermanentError(message, { code }) : new RetryableError(message, { code, retryAfter: retryAfterMs });
  }),
  handler('test:throw', ({ message }) => {
    throw new Error(message);
  }),
  handler('test:snooze', ({ ms }) => {
    throw new Snooze(ms);
  }),
  handler('test:child', ({ document, input }) => new ChildWorkflow(document, input)),
  handler('test:text', ({ text, count }) => text.repeat(count)),
  handler('test:cycle', () => {
    const cycle = {};
    cycle.self = cycle;
    return cycle;
  }),
  handler('test:checkpoint', ({ count }, job) => {
    job.saveCheckpoint('x'.repeat(count));
    return 'saved';
  }),
  handler('test:wait', wait),
  handler('test:report', (args, job) => {
    job.log('halfway');
    job.progress(0.5, 'half');
    job.saveCheckpoint({ page: 1 });
    job.saveCheckpoint({ page: 2 });
    job.extendDeadline('600s');
    return wait(args, job);
  }),
  handler('test:block', ({ gate }, { id }) => {
    print({ event: 'started', id });
    const neverNotified = new Int32Array(new SharedArrayBuffer(4));
    while (!existsSync(gate)) Atomics.wait(neverNotified, 0, 0, 20);
    return 'opened';
  }),
  handler('test:limited', limits, () => {}),
];

const swim = new Swim();
const describe = ({ id, existing }) => ({ id, existing });

const commands = {
  enqueue: ({ handler, arguments: args, key, ifKeyExists, delayMs, headers }) =>
    swim.enqueue(handler, args, { key, ifKeyExists, delay: delayMs, headers }).then(describe),
  enqueueMany: ({ handler, key, arguments: list }) =>
    swim.enqueueMany(list.map((args) => ({ handler, args, options: { key, ifKeyExists: key && 'replace' } })))
      .then((jobs) => ({ jobs: jobs.map(describe) })),
  submit: ({ document, input, key }) => swim.submit(document, { input, key }).then(describe),
  result: ({ id }) => swim.result(id).then((output = null) => ({ output })),
  signal: ({ id, name, payload }) => swim.signal(id, name, payload).then(() => ({})),
  cancel: ({ id }) => swim.cancel(id).then(() => ({})),
};

const byToken = { concurrency: 1, concurrencyBy: 'token', rate: '100/s', rateBy: 'token' };
const use = handler('typescript:use', { sensitive: ['token', 'secret'], attempts: 2, ...byToken }, ({ token }, job) => {
  job.log(`Using ${token}`);
  job.progress(0.5, `Using ${JSON.stringify(token)}`);
  job.saveCheckpoint({ last: token });
  if (job.attempt === 1) throw new Error(`Rejected ${encodeURIComponent(token)}`, { cause: new Error(token) });
  return { secret: `${token.slice(0, 16)}-result`, note: `Used ${token}` };
});

const reject = handler('typescript:fail', { sensitive: ['token'], attempts: 1 }, ({ token }) => {
  throw { token };
});

const start = handler('typescript:start', { sensitive: ['token'], attempts: 1 }, async ({ token, customer, account }) => {
  const options = { key: `typescript-${customer}`, concurrencyKey: customer, headers: { customer }, backoff: 10 };
  const first = await swim.enqueue(use, { token }, options);
  await swim.enqueue(reject, { token }, { after: first, failureHandler: 'csharp:alert' });
  await swim.signal(account, 'deposit', { secret: `${token.slice(0, 16)}-typescript`, note: customer });
  return new ChildWorkflow({ tasks: [{ id: 'use', tool: 'typescript:use', arguments: { token: '$INPUT.token' } }] }, { token });
});

if (process.env.CONFORMANCE_MODE === 'marker') {
  await swim.worker([start, use, reject]).start();
} else if (process.env.CONFORMANCE_MODE === 'worker') {
  const drainTimeout = Number(process.env.CONFORMANCE_DRAIN_MS);
  await swim.worker(handlers, { slots: 32, totalSlots: 24, capabilities: ['conformance'], drainTimeout }).start();
} else {
  for await (const line of createInterface({ input: process.stdin })) {
    const command = JSON.parse(line);
    print(await commands[command.op](command).catch(({ code, name, message }) => ({ error: code ?? name, message })));
  }
}
