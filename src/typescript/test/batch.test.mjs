import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toBinary } from '@bufbuild/protobuf';
import { Code } from '@connectrpc/connect';
import { sendBatch, sizeOf } from '../dist/client/batch.js';
import { jobRequest } from '../dist/client/requests.js';
import { EnqueueJobRequestSchema } from '../dist/generated/swim/v1/workflows_pb.js';
import { handler, SwimError } from '../dist/index.js';

const entriesOf = (count, args, options = {}) =>
  Array.from({ length: count }, (_, index) => ({ request: jobRequest('a:b', args, { key: `${index}`, ...options }, '') }));
const stored = ({ key }) => ({ outcome: { case: 'submitted', value: { workflowId: key } } });
const rejected = (status, value) => ({ status, outcome: { case: 'error', value } });

// Returns the keys of each call.
async function send(entries, answer, timeoutMs = 30_000) {
  const calls = [];
  const enqueueJobs = async ({ jobs }) => {
    calls.push(jobs.map(({ key }) => key));
    return { answers: jobs.map((job) => answer(job, calls.length)) };
  };
  await sendBatch({ call: (call) => call({ enqueueJobs }, {}), timeoutMs }, entries);
  return calls;
}

test('a batch is split by count and by size', async () => {
  assert.deepEqual((await send(entriesOf(2_001), stored)).map(({ length }) => length), [1_000, 1_000, 1]);
  assert.deepEqual((await send(entriesOf(3, 'x'.repeat(900_000)), stored)).map(({ length }) => length), [2, 1]);
});

test('the size of a job is never underestimated', () => {
  const text = '€'.repeat(1_000);
  const many = Object.fromEntries(Array.from({ length: 500 }, (_, index) => [index, '']));
  const options = [{}, { key: text }, { at: new Date(-1) }, { headers: { [text]: text } }, { labels: many }];
  const requests = [
    ...options.map((each) => jobRequest('a:b', {}, each, '')),
    jobRequest(handler('a:b', { aliases: [`a:${'c'.repeat(60)}`] }, () => {}), text, {}, ''),
  ];
  for (const request of requests) assert.ok(sizeOf(request) >= toBinary(EnqueueJobRequestSchema, request).length);
});

test('only the jobs that may still succeed are sent again', async () => {
  const entries = entriesOf(4, {}, { ifKeyExists: 'replace' });
  const first = {
    1: rejected(Code.ResourceExhausted, { code: 'BUSY', retryable: true }),
    2: rejected(Code.AlreadyExists, { code: 'KEY_TAKEN' }),
    3: rejected(Code.FailedPrecondition, { code: 'CALL_OUT_OF_ORDER', callId: 'offered' }),
  };
  const calls = await send(entries, (job, call) => (call === 1 && first[job.key]) || stored(job));
  assert.deepEqual(calls, [['0', '1', '2', '3'], ['1', '3']]);
  assert.deepEqual(entries.map(({ outcome }) => outcome.workflowId ?? outcome.code), ['0', '1', 'KEY_TAKEN', '3']);
  assert.equal(entries[3].request.callId, 'offered');
});

test('a job that keeps failing holds back the later jobs with its key', async () => {
  const entries = ['k', 'k', 'other'].map((key) => ({ request: jobRequest('a:b', {}, { key, ifKeyExists: 'replace' }, '') }));
  const busy = rejected(Code.ResourceExhausted, { code: 'BUSY', retryable: true });
  const calls = await send(entries, (job) => (job === entries[0].request ? busy : stored(job)), 0);
  assert.deepEqual(calls, [['k'], ['other']]);
  assert.deepEqual(entries.map(({ outcome }) => outcome.workflowId ?? outcome.code), ['BUSY', 'BUSY', 'other']);
});

test('an outage ends a batch, and keeps the results so far', async () => {
  const entries = entriesOf(2_001);
  const calls = await send(entries, (job, call) => {
    if (call > 1) throw new SwimError('UNREACHABLE', 'No node responds.');
    return stored(job);
  });
  assert.equal(calls.length, 2);
  assert.deepEqual([999, 1_000, 2_000].map((index) => entries[index].outcome.code), [undefined, 'UNREACHABLE', 'UNREACHABLE']);
});
