// Tests the outcomes of saving a schedule that a single node can't be made to produce.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Schedules } from '../dist/client/schedules.js';
import { SwimError } from '../dist/index.js';

function save(methods) {
  const api = { getSchedule: async () => ({ labels: {} }), ...methods };
  return new Schedules(undefined, { call: async (call) => call(api) }, '', assert.fail).set('digest', '@daily', 'mail:send');
}

test('a schedule is paused if its headers have changed since the check', async ({ mock }) => {
  const pauseSchedule = mock.fn();
  const createSchedule = async ({ replace, dryRun }) => {
    if (!replace) throw new SwimError('SCHEDULE_EXISTS', '');
    return { changedHeaders: dryRun ? [] : ['tenant'] };
  };
  await assert.rejects(save({ createSchedule, pauseSchedule }), { code: 'SCHEDULE_HEADERS_DIFFER', message: /now paused/ });
  assert.equal(pauseSchedule.mock.callCount(), 1);
});

test('a node that ignores the job is too old', async () => {
  const createSchedule = () => Promise.reject(new SwimError('INVALID_ARGUMENT', 'The document is empty: write a workflow.'));
  await assert.rejects(save({ createSchedule }), { code: 'MEMBER_TOO_OLD' });
});
