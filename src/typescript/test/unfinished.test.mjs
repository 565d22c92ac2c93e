import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handler } from '../dist/index.js';
import { Attempt } from '../dist/worker/attempt.js';

function runWithStop(work) {
  const assignment = { tool: 'a:work', workflowId: 'id-1', namespace: 'default', argumentsJson: '{}', checkpointJson: '', headers: {} };
  const attempt = new Attempt(assignment, { logger: console, isStopping: () => false, send() {}, poll() {} });
  return attempt.run(handler('a:work', (_, job) => {
    attempt.stop({ code: 'TIMEOUT', message: 'It has timed out.' });
    return work(job);
  }));
}

test('a return after an abort is unfinished only if the handler has read its signal', async () => {
  const partial = await runWithStop((job) => {
    job.saveCheckpoint(1);
    return job.signal.aborted ? 7 : 8;
  });

  assert.deepEqual(partial, { case: 'stopped', value: true, unfinished: { outputJson: '7', checkpointAdvanced: true } });
  assert.deepEqual(await runWithStop(() => 8), { case: 'outputJson', value: '8' });
});
