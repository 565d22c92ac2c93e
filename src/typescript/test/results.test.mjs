import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Results } from '../dist/client/results.js';
import { TaskState, WorkflowState } from '../dist/generated/swim/v1/workflows_pb.js';

test('a masked result is not returned', async () => {
  const run = { workflowId: 'id-1', state: WorkflowState.SUCCEEDED, outputJson: '{"token":"***"}', outputError: '' };
  const resultOf = (masked) => new Results({ poll: async () => ({ ...run, masked }) }).waitFor('id-1', '');

  await assert.rejects(resultOf(true), { code: 'VALUE_MASKED', retryable: false });
  assert.deepEqual(await resultOf(false), { token: '***' });
});

test('the error of a job speaks of its handler', async () => {
  const messageOf = async (id) => {
    const tasks = [{ id, state: TaskState.FAILED, attempt: 2, error: { code: 'BROKEN', message: 'No.' } }];
    const run = { workflowId: 'id-1', name: 'a:b', state: WorkflowState.FAILED, tasks, nextPageToken: '' };
    const answer = async () => run;
    return (await new Results({ poll: answer, call: answer }).waitFor('id-1', '').catch((error) => error)).message;
  };

  assert.equal(await messageOf('swim-job'), 'a:b (id-1) failed. Its handler failed in attempt 2 with BROKEN: No.');
  assert.equal(await messageOf('mail'), "a:b (id-1) failed. Task 'mail' failed in attempt 2 with BROKEN: No.");
});
