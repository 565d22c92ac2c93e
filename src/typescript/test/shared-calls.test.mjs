// Concurrent calls of enqueue, against a scripted node. The ID of a job is the name of its handler.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Code } from '@connectrpc/connect';
import { jobRequest } from '../dist/client/requests.js';
import { SharedCalls } from '../dist/client/shared-calls.js';
import { withCurrentJob } from '../dist/util/current-job.js';
import { rejection, start } from './scripted-node.mjs';

const store = ({ handler }) => ({ workflowId: handler, warnings: [`About ${handler}.`] });
const idsOf = async (jobs) => (await Promise.all(jobs)).map(({ id }) => id);

// `serve` returns a job's response, or the arguments of its rejection. It also learns whether the call is shared.
async function startNode(context, serve = store, methods = {}) {
  const calls = [];
  const record = (jobs, { requestHeader }) => calls.push({ jobs, traceparent: requestHeader.get('traceparent') });
  const answerOf = (outcome) => {
    if (!Array.isArray(outcome)) return { outcome: { case: 'submitted', value: outcome } };
    const [status, code, retryable] = outcome;
    return { status, outcome: { case: 'error', value: { code, message: `Scripted ${code}.`, retryable } } };
  };
  const { swim } = await start(context, {
    async enqueueJob(job, call) {
      record([job], call);
      const outcome = await serve(job, false);
      if (Array.isArray(outcome)) throw rejection(...outcome);
      return outcome;
    },
    async enqueueJobs({ jobs }, call) {
      record(jobs, call);
      return { answers: (await Promise.all(jobs.map((job) => serve(job, true)))).map(answerOf) };
    },
    findWorkflow: () => ({}),
    ...methods,
  });
  await swim.find('connect');
  return { swim, calls, names: () => calls.map(({ jobs }) => jobs.map(({ handler }) => handler).join()) };
}

test('concurrent jobs share calls, and each gets its own response', async (context) => {
  const { swim, calls } = await startNode(context);
  const names = Array.from({ length: 200 }, (_, index) => `a:${index}`);

  const jobs = await Promise.all(names.map((name) => swim.enqueue(name, {}, { namespace: name.slice(2) })));

  assert.deepEqual(jobs.map(({ id, warnings }) => [id, warnings]), names.map((name) => [name, [`About ${name}.`]]));
  assert.ok(calls.flatMap((call) => call.jobs).every(({ handler, namespace }) => handler === `a:${namespace}`));
  assert.deepEqual(calls[0].jobs.map(({ handler }) => handler), names.slice(0, 64));
});

// The test responds to each call by resolving it.
function heldCalls() {
  const [calls, events] = [[], new EventEmitter()];
  const hold = (request) => new Promise((resolve) => events.emit(`${calls.push({ request, resolve })}`));
  const untilCalls = (count) => once(events, `${count}`);
  const shared = new SharedCalls({ call: (call) => call({ enqueueJob: hold, enqueueJobs: hold }, {}) });
  return { calls, untilCalls, enqueue: (name) => shared.enqueue(jobRequest(name, {}, {}, ''), 5_000) };
}

const nextTick = () => new Promise(process.nextTick);

test('a job leaves in the same turn, unless two calls are in flight', async () => {
  const { calls, untilCalls, enqueue } = heldCalls();

  for (const name of ['a:1', 'a:2', 'a:3', 'a:4']) {
    void enqueue(name);
    await nextTick();
  }
  assert.deepEqual(calls.map(({ request }) => request.handler), ['a:1', 'a:2']);

  // The wait ends even though neither call has returned.
  await untilCalls(3);
  assert.deepEqual(calls[2].request.jobs.map(({ handler }) => handler), ['a:3', 'a:4']);
  calls[2].resolve({ answers: Array(2).fill({ outcome: { case: 'submitted', value: {} } }) });
});

test('a repeated job keeps its warnings if the shared call responds a moment later', async () => {
  const { calls, untilCalls, enqueue } = heldCalls();
  const jobs = [enqueue('a:1'), enqueue('a:2')];
  await untilCalls(3);

  for (const { resolve } of calls.slice(1)) resolve({ existing: true, warnings: [] });
  await setImmediate();
  calls[0].resolve({ answers: calls[0].request.jobs.map((job) => ({ outcome: { case: 'submitted', value: store(job) } })) });

  assert.deepEqual((await Promise.all(jobs)).map(({ warnings }) => warnings), [['About a:1.'], ['About a:2.']]);
});

test('a large job and a job with a key get calls of their own', async (context) => {
  const { swim, names } = await startNode(context);

  await Promise.all([
    swim.enqueue('a:1'), swim.enqueue('a:large', 'x'.repeat(20_000)), swim.enqueue('a:key', {}, { key: 'k' }), swim.enqueue('a:2'),
  ]);

  assert.ok(['a:1,a:2', 'a:key', 'a:large'].every((call) => names().includes(call)), names().join(' '));
});

test('a rejected job gets the error of a lone call, and only a transient failure is retried', async (context) => {
  let isBusy = true;
  const { swim, names } = await startNode(context, (job) => {
    if (job.handler === 'a:bad') return [Code.InvalidArgument, 'INVALID_ARGUMENT', false];
    if (job.handler !== 'a:busy' || !isBusy) return store(job);
    isBusy = false;
    return [Code.ResourceExhausted, 'BUSY', true];
  });

  const [good, bad, busy] = await Promise.allSettled(['a:good', 'a:bad', 'a:busy'].map((name) => swim.enqueue(name)));

  assert.deepEqual([good.value.id, busy.value.id], ['a:good', 'a:busy']);
  assert.equal(names()[0], 'a:good,a:bad,a:busy');
  assert.deepEqual(bad.reason, await swim.enqueue('a:bad').catch((error) => error));
});

test('if a shared call is rejected, each job is sent by itself', async (context) => {
  const enqueueJobs = () => { throw rejection(Code.PermissionDenied, 'PERMISSION_DENIED', false); };
  const { swim } = await startNode(context, store, { enqueueJobs });

  assert.deepEqual(await idsOf([swim.enqueue('a:1'), swim.enqueue('a:2')]), ['a:1', 'a:2']);
});

test('a job that hangs does not hold back the others, which are repeated with the same keys', async (context) => {
  const gate = Promise.withResolvers();
  const { swim, calls } = await startNode(context, async (job, isShared) => {
    if (job.handler === 'a:slow') await gate.promise;
    return { ...store(job), existing: !isShared };
  });

  const slow = swim.enqueue('a:slow');
  const fast = await swim.enqueue('a:fast');
  gate.resolve();

  assert.deepEqual([fast.id, fast.existing, (await slow).id], ['a:fast', false, 'a:slow']);
  const keys = calls.flatMap(({ jobs }) => jobs).filter(({ handler }) => handler === 'a:fast').map(({ key }) => key);
  assert.deepEqual(keys, [keys[0], keys[0]]);
});

test('after a slow shared call, the call that has stored a job decides its outcome', async (context) => {
  const [repeated, answered] = [Promise.withResolvers(), Promise.withResolvers()];
  const { swim } = await startNode(context, async (job, isShared) => {
    if (!isShared) repeated.resolve();
    await (isShared ? repeated : answered).promise;
    if (isShared === (job.handler === 'a:shared')) return store(job);
    return job.handler === 'a:rejected' ? [Code.InvalidArgument, 'INVALID_ARGUMENT', false] : { workflowId: job.handler, existing: true };
  });
  const names = ['a:shared', 'a:own', 'a:rejected'];

  const jobs = names.map((name) => swim.enqueue(name));
  await jobs[0].then(answered.resolve);

  assert.deepEqual((await Promise.all(jobs)).map(({ warnings }) => warnings), names.map((name) => [`About ${name}.`]));
});

test('an abort ends only its own call, and a job that has not left is not sent', async (context) => {
  const [early, late, gate, reason] = [new AbortController(), new AbortController(), Promise.withResolvers(), new Error('Stop.')];
  const { swim, names } = await startNode(context, async (job) => {
    late.abort(reason);
    await gate.promise;
    return store(job);
  });

  const aborted = Object.entries({ 'a:early': early, 'a:late': late }).map(([name, { signal }]) => swim.enqueue(name, {}, { signal }));
  const kept = swim.enqueue('a:kept');
  early.abort(reason);
  await Promise.all(aborted.map((call) => assert.rejects(call, (error) => error === reason)));
  gate.resolve();

  assert.equal((await kept).id, 'a:kept');
  assert.equal(names()[0], 'a:late,a:kept');
});

test("a job has its caller's trace and headers, and never those of another", async (context) => {
  const { swim, calls } = await startNode(context);
  const traceOf = (digit) => `00-${digit.repeat(32)}-${digit.repeat(16)}-01`;
  const enqueueIn = (digit) => withCurrentJob(
    { workflowId: digit, namespace: 'default', headers: { tenant: digit }, traceparent: traceOf(digit), tracestate: `v=${digit}` },
    () => swim.enqueue('a:b'));

  await Promise.all([enqueueIn('1'), swim.enqueue('a:b'), enqueueIn('2')]);
  await Promise.all([enqueueIn('3'), enqueueIn('3')]);

  assert.deepEqual(calls[0].jobs.map((job) => [job.traceparent, job.tracestate, job.headers.tenant, job.enqueuedBy]), [
    [traceOf('1'), 'v=1', '1', '1'], ['', '', undefined, ''], [traceOf('2'), 'v=2', '2', '2'],
  ]);
  assert.deepEqual([calls[0], calls.find(({ jobs }) => jobs[0].enqueuedBy === '3')].map((call) => call.traceparent), [null, traceOf('3')]);
});
