// Uses the installed package against three nodes with TLS. tests/integration/typescript/run.sh starts them, and runs this file outside the checkout.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { handler, PermanentError, Swim } from 'swim-orchestrator';

const { FIRST_NODE, FIRST_NODE_PID } = process.env;
const swim = new Swim();
const echo = handler('test:echo', (value) => value);
const decline = handler('test:decline', () => {
  throw new PermanentError('No funds.', { code: 'DECLINED' });
});

// This handler blocks the event loop, so another process cancels its job.
let spinEnded;
const spin = handler('test:spin', (_, job) => {
  void runProgram(`new Swim().cancel('${job.id}')`);
  while (!job.signal.aborted) job.progress(0.5);
  spinEnded(job.signal.reason);
  job.signal.throwIfAborted();
});

let isRepaired = false;
const fragile = handler('test:fragile', () => {
  if (!isRepaired) throw new PermanentError('Broken.', { code: 'BROKEN' });
  return 'repaired';
});
const describe = handler('test:describe', (args, job) => ({ args, tenant: job.headers.tenant ?? null, isLast: job.isLastAttempt }));
const fail = (_, job) => {
  throw new Error(job.isLastAttempt ? 'The last.' : 'Not the last.');
};
const [doomed, brief] = [handler('test:doomed', fail), handler('test:brief', { attempts: 2 }, fail)];

const worker = await swim.worker([echo, decline, spin, fragile, describe, doomed, brief]).start();
after(() => worker.stop());

function runProgram(code) {
  const program = `const { Swim, handler } = require('swim-orchestrator'); ${code}`;
  return promisify(execFile)(process.execPath, ['-e', program], { cwd: fileURLToPath(new URL('.', import.meta.url)) });
}

test('require and import return the same classes', () => {
  assert.equal(createRequire(import.meta.url)('swim-orchestrator').Swim, Swim);
});

test('values survive the trip through the cluster', async () => {
  for (const value of [{ id: 2n ** 63n - 1n, text: 'é😀 $SECRET[x]', ratio: 0.1 + 0.2 }, [1, null], 'x'.repeat(2_000_000)]) {
    assert.deepEqual(await (await swim.enqueue(echo, value)).result(), value);
  }
});

test('a failed job rejects with its code', async () => {
  await assert.rejects((await swim.enqueue(decline)).result(), { name: 'JobFailedError', code: 'DECLINED', reason: 'No funds.' });
});

test('a workflow receives its input and a signal', async () => {
  const tasks = [
    { id: 'approval', wait_for: { event: 'approved' } },
    { id: 'echo', tool: 'test:echo', arguments: { order: '$INPUT', by: '$OUTPUT[approval].by' } },
  ];
  const run = await swim.submit({ tasks, output: '$OUTPUT[echo]' }, { input: 7 });
  await run.signal('approved', { by: 'ada' });
  assert.deepEqual(await run.result(), { order: 7, by: 'ada' });
});

test('a wait can be aborted, and a job can be cancelled', async () => {
  const job = await swim.enqueue(echo, 1, { delay: '1h' });
  await assert.rejects(job.result({ signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' });
  assert.equal(await job.cancel(), true);
  await assert.rejects(job.result(), { state: 'cancelled' });
});

test('a failed job is found, read, listed and retried', async () => {
  const job = await swim.enqueue(fragile, { order: 7 }, { key: 'fragile', labels: { team: 'a' } });
  await assert.rejects(job.result(), { code: 'BROKEN' });
  const found = await swim.find('fragile');
  const details = await found.get();
  const { id, state, key, errorCode, argumentSummary, finishedAt } = details;
  assert.deepEqual([id, state, key, errorCode, argumentSummary], [job.id, 'failed', 'fragile', 'BROKEN', 'order: 7']);
  assert.ok(finishedAt instanceof Date);
  assert.deepEqual(await Array.fromAsync(swim.list({ state: 'failed', labels: { team: 'a' } })), [details]);
  isRepaired = true;
  assert.equal(await found.retry(), true);
  assert.equal(await found.result(), 'repaired');
  assert.equal(await found.retry(), false);
  assert.deepEqual([await swim.find('unknown'), await swim.get('f'.repeat(32)), await swim.get('malformed')], [null, null, null]);
});

test('a list has all pages, a job is cancelled by its key, and an unfinished or outdated job is not retried', async () => {
  const options = (key) => ({ key, delay: '1h', labels: { list: 'pages' } });
  const jobs = await swim.enqueueMany(['a', 'b', 'c'].map((key) => ({ handler: echo, options: options(`page-${key}`) })));
  const listed = await Array.fromAsync(swim.list({ labels: { list: 'pages' }, pageSize: 2 }));
  assert.deepEqual(listed.map(({ id }) => id).sort(), jobs.map(({ id }) => id).sort());
  assert.equal(await jobs[0].retry(), false);
  assert.deepEqual(await swim.cancelByKey('page-a'), [jobs[0].id]);
  await assert.rejects(jobs[0].result(), { state: 'cancelled' });
  const replace = () => swim.enqueue(echo, 1, { key: 'replaced', ifKeyExists: 'replace', delay: '1h' });
  const outdated = await replace();
  await replace();
  await assert.rejects(outdated.result(), { state: 'cancelled' });
  assert.equal(await outdated.retry(), false);
});

test('a workflow is approved or rejected', async () => {
  const document = { tasks: [{ id: 'wait', wait_for: { event: 'approval' } }], output: '$OUTPUT[wait]' };
  const [approved, rejected] = [await swim.submit(document), await swim.submit(document)];
  await approved.approve({ by: 'ada' });
  await rejected.reject({ comment: 'Too expensive.' });
  assert.deepEqual(await approved.result(), { approved: true, by: 'ada' });
  await assert.rejects(rejected.result(), { code: 'REJECTED' });
});

test('a schedule runs a job with its arguments, headers and settings', async () => {
  const { schedules } = swim;
  const args = { plain: '$INPUT', "it's ${{ é }}\\": 2n ** 70n, order_id: [0.1] };
  const options = { zone: 'Europe/Berlin', headers: { tenant: 'a' }, attempts: 1, overlap: 'cancelRunning', jitter: '1s' };
  const saved = await schedules.set('yearly', '0 7 1 1 *', describe, args, options);
  assert.deepEqual([saved.jobName, saved.nextRunAt.getUTCHours()], ['test:describe', 6]);
  assert.deepEqual(await (await schedules.trigger('yearly')).result(), { args, tenant: 'a', isLast: true });

  await assert.rejects(schedules.set('yearly', '@never', describe, 7), { code: 'SCHEDULE_HEADERS_DIFFER' });
  await schedules.pause('yearly');
  assert.equal((await schedules.set('yearly', '@never', describe, 7, { headers: { tenant: null } })).paused, true);
  assert.deepEqual(await (await schedules.trigger('yearly')).result(), { args: 7, tenant: null, isLast: false });
  await schedules.resume('yearly');
  assert.equal((await schedules.get('yearly')).paused, false);

  const document = { tasks: [{ id: 'echo', tool: 'test:echo', arguments: { month: '$INPUT' } }], output: '$OUTPUT[echo]' };
  await schedules.setWorkflow('report', '@never', document, { input: 3 });
  assert.deepEqual(await (await schedules.trigger('report')).result(), { month: 3 });
  assert.deepEqual((await schedules.list()).map(({ name }) => name), ['report', 'yearly']);
  assert.deepEqual([await schedules.delete('report'), await schedules.delete('report')], [true, false]);
  assert.equal(await schedules.get('report'), null);
});

test("a recurring job has its handler's attempts, or else 8", async () => {
  for (const [target, attempts] of [[doomed, 8], [doomed.name, 8], [brief.name, 2]]) {
    await swim.schedules.set('failing', '@never', target, {}, { backoff: '1ms', maxBackoff: '1ms' });
    const run = await swim.schedules.trigger('failing');
    await assert.rejects(run.result(), { message: new RegExp(`in attempt ${attempts} .*The last`) });
  }
  await swim.schedules.delete('failing');
});

test('a handler that blocks the event loop sees its cancellation', async () => {
  const reason = new Promise((resolve) => (spinEnded = resolve));
  await swim.enqueue(spin, {}, { delay: '1s' });
  assert.equal((await reason).name, 'AbortError');
});

test('a rejection names its cause', async () => {
  await assert.rejects(swim.enqueue('other:task'), { name: 'SwimError', message: /other:/ });
  await assert.rejects(swim.worker([handler('other:task', () => {})]).start(), { name: 'SwimError', message: /serve=other/ });
  const invalid = handler('test:bad', { rate: 'fast' }, () => {});
  await assert.rejects(swim.worker([invalid]).start(), { name: 'SwimError', message: /rate must/ });
  await assert.rejects(new Swim({ servers: FIRST_NODE, token: '' }).enqueue(echo), { name: 'SwimError', message: /TLS|token/ });
  await assert.rejects(swim.enqueueMany([{ handler: echo }, { handler: 'other:task' }]), { name: 'BatchError', message: /1 of 2/ });
});

test('a process exits when it is done, and after SIGTERM even if it has other handles', async () => {
  assert.equal((await runProgram("new Swim().enqueue('test:echo', 'hi').then((job) => job.result()).then(console.log)")).stdout, 'hi\n');
  await runProgram(`setInterval(() => {}, 1000);
    new Swim().worker([handler('test:idle', () => {})]).start().then(() => process.kill(process.pid, 'SIGTERM'))`);
});

test('jobs finish although a node is killed', async () => {
  const values = Array.from({ length: 300 }, (_, index) => index);
  const jobs = await swim.enqueueMany(values.slice(0, 200).map((args) => ({ handler: echo, args, options: { ack: 'all' } })));
  const results = Promise.all(jobs.map((job) => job.result()));
  process.kill(Number(FIRST_NODE_PID), 'SIGKILL');
  const later = await Promise.all(values.slice(200).map(async (value) => (await swim.enqueue(echo, value)).result()));
  assert.deepEqual([...await results, ...later], values);
  const impatient = new Swim({ servers: FIRST_NODE, callTimeout: '1s' });
  await assert.rejects(impatient.enqueue(echo), { code: 'UNREACHABLE', message: new RegExp(FIRST_NODE) });
});
