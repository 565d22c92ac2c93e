import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Results } from '../dist/client/results.js';
import { WorkflowState } from '../dist/generated/swim/v1/workflows_pb.js';

test('a masked result is not returned', async () => {
  const run = { workflowId: 'id-1', state: WorkflowState.SUCCEEDED, outputJson: '{"token":"***"}', outputError: '' };
  const resultOf = (masked) => new Results({ poll: async () => ({ ...run, masked }) }).waitFor('id-1', '');

  await assert.rejects(resultOf(true), { code: 'VALUE_MASKED', retryable: false });
  assert.deepEqual(await resultOf(false), { token: '***' });
});
