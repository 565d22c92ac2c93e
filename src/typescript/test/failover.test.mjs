// The client's retries, against a scripted node on the loopback interface.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { Code, ConnectError, encodeBinaryHeader } from '@connectrpc/connect';
import { ErrorSchema, WorkflowState } from '../dist/generated/swim/v1/workflows_pb.js';
import { rejection, start } from './scripted-node.mjs';

const ID = '0123456789abcdef0123456789abcdef';

// Returns a method that records its requests, and is unavailable for the first of them.
function failing(count, requests, response) {
  return (request) => {
    if (requests.push(request) <= count) throw rejection(Code.Unavailable, 'NO_REPLICA_REACHABLE', true);
    return response;
  };
}

test('a call outlasts an outage, and repeats a trigger or retry with the same ID', async (context) => {
  const [triggers, retries] = [[], []];
  const { swim } = await start(context, {
    triggerSchedule: failing(4, triggers, { workflowId: ID }),
    getWorkflow: () => ({ workflowId: ID, state: WorkflowState.FAILED }),
    retryWorkflow: failing(1, retries, {}),
  });
  assert.equal((await swim.schedules.trigger('digest')).id, ID);
  assert.equal(await swim.retry(ID), true);
  for (const requests of [triggers, retries]) assert.match([...new Set(requests.map(({ requestId }) => requestId))].join(), /^\w{32}$/);
});

test('calls that are backing off do not delay other calls', async (context) => {
  let isFull = true;
  const { swim } = await start(context, {
    enqueueJob: () => {
      if (isFull) throw rejection(Code.ResourceExhausted, 'QUEUE_FULL', true);
      return { workflowId: ID };
    },
    cancelWorkflow: () => {
      isFull = false;
      return { state: WorkflowState.CANCELLED };
    },
  });
  const jobs = Promise.all(Array.from({ length: 70 }, () => swim.enqueue('a:b')));
  assert.equal(await swim.cancel(ID), true);
  assert.equal((await jobs).length, 70);
});

test('an error that is permanent is not retried', async (context) => {
  let calls = 0;
  const { swim } = await start(context, {
    findWorkflow: () => {
      calls++;
      throw rejection(Code.Unavailable, 'BROKEN', false);
    },
  });
  await assert.rejects(swim.find('key'), { code: 'BROKEN' });
  assert.equal(calls, 1);
});

test('a lookup or list that the cluster cannot answer is an error that names its cause', async (context) => {
  const { swim } = await start(context, {
    findWorkflow: failing(Infinity, []),
    listWorkflows: ({ pageToken }) => ({ workflows: [{ workflowId: ID }], nextPageToken: pageToken ? '' : '2', incomplete: !!pageToken }),
    listSchedules: () => ({ incomplete: true }),
  }, { callTimeout: '1s' });
  const namesCause = ({ code, message }) => `${code} ${message}`.includes('NO_REPLICA_REACHABLE');
  const calls = [swim.find('key'), Array.fromAsync(swim.list()), swim.schedules.list()];
  await Promise.all(calls.map((call) => assert.rejects(call, namesCause)));
});

test('a result outlasts the time limit of a call', async (context) => {
  const finished = { workflowId: ID, state: WorkflowState.SUCCEEDED, outputJson: '7' };
  const { swim, warnings } = await start(context, {
    getWorkflow: () => {
      if (warnings.length > 0) return finished;
      const busy = create(ErrorSchema, { code: 'BUSY', message: 'Too busy.', retryable: true, retryAfterMs: 1n });
      throw new ConnectError('', Code.ResourceExhausted, { 'swim-error-bin': encodeBinaryHeader(busy, ErrorSchema) });
    },
  }, { callTimeout: 1 });
  // A poll also has the time for which the node may hold it. Skipping that keeps the test short.
  const [now, startedAt] = [performance.now.bind(performance), performance.now()];
  context.mock.method(performance, 'now', () => startedAt + (now() - startedAt) * 20);
  assert.equal(await swim.result(ID), 7);
  assert.match(warnings[0], /the wait continues/);
});

test('an idle connection is not used again, even if no timer has run', async (context) => {
  const { swim, sessions } = await start(context, { findWorkflow: () => ({ workflowId: ID }) });
  context.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  await swim.find('key');
  await swim.find('key');
  assert.equal(sessions.length, 1);
  const closed = new Promise((resolve) => sessions[0].once('close', resolve));
  context.mock.timers.tick(60_000);
  await swim.find('key');
  assert.equal(sessions.length, 2);
  await closed;
});
