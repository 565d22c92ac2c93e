import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handler } from '../dist/index.js';
import { StartGate } from '../dist/worker/start-gate.js';
import { start } from './scripted-node.mjs';

const ping = (drained) => ({ kind: { case: 'ping', value: { leaseMs: 60_000n, supportsOutputs: true, drained } } });
const batch = (messages) => ({ kind: { case: 'batch', value: { messages } } });

// Gives a worker all assignments at once. Returns their results in order, and the number of messages in which those have arrived.
async function runAll(context, work, assignments) {
  const { promise, resolve } = Promise.withResolvers();
  const results = new Map();
  let messages = 0;
  async function* connect(received) {
    for await (const { token, kind } of received) {
      if (kind.case === 'hello') {
        yield ping(false);
        yield batch(assignments.map((fields, index) => ({
          token: String(index), kind: { case: 'assignment', value: { tool: 'a:work', ...fields } },
        })));
      } else if (kind.case === 'drain') {
        yield ping(true);
      } else if (kind.case === 'outputs' || kind.case === 'outputJson') {
        const outputs = kind.value.outputs ?? [{ token, outputJson: kind.value }];
        for (const output of outputs) results.set(Number(output.token), JSON.parse(output.outputJson));
        messages++;
        if (results.size === assignments.length) resolve();
        yield batch(outputs.map((output) => ({ token: output.token, kind: { case: 'release', value: true } })));
      }
    }
  }

  const { swim } = await start(context, { connect });
  const worker = await swim.worker([handler('a:work', work)], { handleSignals: false }).start();
  context.after(() => worker.stop());
  await promise;
  await worker.stop();
  return { results: assignments.map((_, index) => results.get(index)), messages };
}

test('the results of attempts that start together share messages', { timeout: 60_000 }, async (t) => {
  const numbers = Array.from({ length: 2_500 }, (_, number) => number);
  const assignments = numbers.map((number) => ({ argumentsJson: JSON.stringify({ number }) }));

  const { results, messages } = await runAll(t, ({ number }) => number, assignments);

  assert.deepEqual(results, numbers);
  assert.ok(messages < numbers.length / 2, `${messages} messages`);
});

test('a context has the values of its assignment, and so has a copy of it', { timeout: 60_000 }, async (t) => {
  const same = {
    namespace: 'shop', taskId: 'pay', attempt: 3, idempotencyKey: 'key', headers: { tenant: 'north' }, traceparent: 'parent',
    tracestate: 'state',
  };
  const describe = (_, context) => {
    const { signal, ...copy } = context;
    return { ...Object.fromEntries(Object.entries(copy).filter(([, value]) => typeof value !== 'function')), aborted: signal.aborted };
  };
  const assignment = { ...same, workflowId: 'id-1', lastAttempt: true, fencingToken: 7n, checkpointJson: '5' };

  const { results: [seen] } = await runAll(t, describe, [assignment]);

  assert.deepEqual(seen, { ...same, id: 'id-1', handler: 'a:work', isLastAttempt: true, fencingToken: 7, checkpoint: 5, aborted: false });
});

test('a result waits for expected ones, but only briefly', (t) => {
  const wait = t.mock.method(Atomics, 'wait');
  const gate = new StartGate();
  gate.tryStart(0n, () => {});

  gate.waitForSeries(1n);
  gate.waitForSeries(2n);

  assert.deepEqual(wait.mock.calls.map((call) => [call.arguments[3], call.result]), [[1, 'timed-out']]);
});
