import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { jobRequest, workflowRequest } from '../dist/client/requests.js';
import { handler, PermanentError, RetryableError, Snooze, testContext } from '../dist/index.js';
import { traceHeaders } from '../dist/transport/trace-headers.js';
import { SPAN_KEY } from '../dist/util/open-telemetry.js';
import { Attempt } from '../dist/worker/attempt.js';
import { StartGate } from '../dist/worker/start-gate.js';

const TRACE = { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`, tracestate: 'vendor=1' };

// The copy is inside the package, so that it finds the dependencies.
const copyPath = mkdtempSync(fileURLToPath(new URL('../node_modules/.copy-', import.meta.url)));
const copyUrl = `${pathToFileURL(copyPath)}/`;
cpSync(new URL('../dist', import.meta.url), copyPath, { recursive: true });
after(() => rmSync(copyPath, { recursive: true }));

function attemptOf(fields = {}) {
  const assignment = {
    tool: 'a:work', workflowId: 'id-1', taskId: 't', attempt: 1, namespace: 'default', argumentsJson: '{}', checkpointJson: '', headers: {},
    traceparent: '', tracestate: '', ...fields,
  };
  return new Attempt(assignment, { logger: { warn() {} }, isStopping: () => false, send() {}, poll() {} });
}

const run = (work, middleware, fields) => attemptOf(fields).run(handler('a:work', work), middleware);
const decline = () => { throw new PermanentError('No funds.', { code: 'DECLINED' }); };

test('the first middleware is the outermost, and none changes the result', async () => {
  const calls = [];
  const named = (name) => async (_, next) => {
    calls.push(name);
    await next();
    calls.push(name);
    return 'ignored';
  };

  assert.equal((await run(() => calls.push('handler') && 7, [named('outer'), named('inner')])).value, '7');
  assert.deepEqual(calls, ['outer', 'inner', 'handler', 'inner', 'outer']);
});

test('middleware that misuses next cannot make an attempt succeed', async () => {
  const later = (work) => () => setImmediate().then(work);
  const unawaited = [(_, next) => void next()];

  assert.equal((await run(() => 7, [() => 8])).value.code, 'HANDLER_NOT_CALLED');
  assert.equal((await run(decline, [(_, next) => next().catch(() => 8)])).value.code, 'DECLINED');
  assert.equal((await run(later(decline), unawaited)).value.code, 'DECLINED');
  assert.equal((await run(later(() => 7), unawaited)).value, '7');
  assert.match((await run(() => 7, [(_, next) => next().then(next)])).value.message, /only once/);
});

test('a signal that only middleware has read leaves the result complete', async () => {
  const attempt = attemptOf();
  const work = handler('a:work', () => attempt.stop({ code: 'SHUTDOWN', message: '' }) ?? 7);

  assert.deepEqual(await attempt.run(work, [(job, next) => job.signal && next()]), { case: 'outputJson', value: '7' });
});

test('an attempt that is stopped before its turn says that it has not started', async () => {
  const attempt = attemptOf();
  attempt.stop({ code: 'TIMEOUT', message: '' });

  assert.deepEqual(await attempt.run(handler('a:work', decline)), { case: 'stopped', value: true, notStarted: true });
});

test('an attempt that was handed back never starts, and later ones do', () => {
  const [stream, started] = [new StartGate(), []];
  const start = (ticket) => new StartGate(stream.cells).tryStart(ticket, () => started.push(stream.calling));

  start(0n);
  assert.equal(stream.closeUpTo(3n), 1n);
  assert.deepEqual([1n, 2n, 3n].map(start), [false, false, true]);
  assert.deepEqual(started, [0n, 3n]);
});

test("work that a handler enqueues inherits its trace and headers, except those about the handler's own job", async () => {
  const inherited = { tenant: 'north', user: 'ada', 'swim-from-report': '1' };
  const headers = { ...inherited, 'swim-sensitive': 'pin', 'swim-report-limit': '1 a:b' };
  const { value } = await run(() => [
    workflowRequest({}, {}, '').headers, jobRequest('a:b', {}, { headers: { tenant: 'south', user: null } }, '').headers, traceHeaders(),
  ], [], { headers, ...TRACE });

  assert.deepEqual(JSON.parse(value), [inherited, { tenant: 'south', 'swim-from-report': '1' }, TRACE]);
  assert.deepEqual(traceHeaders(), {});
});

test('work that outlives its attempt inherits nothing', async () => {
  let later;
  const enqueue = () => jobRequest('a:b', {}, {}, '').headers;
  await run(() => void (later = setImmediate().then(enqueue)), [], { headers: { tenant: 'north' } });

  assert.deepEqual(await later, {});
});

test("with OpenTelemetry, an attempt has a span in the submitter's trace, without sensitive values", async (t) => {
  const [key, storage, spans] = [Symbol.for('opentelemetry.js.api.1'), new AsyncLocalStorage(), []];
  const startSpan = (name, { attributes }, context) => {
    const parent = context.getValue(SPAN_KEY)?.spanContext();
    const record = { name, attributes, parent: parent?.spanId };
    return {
      spanContext: () => ({ ...parent, spanId: 'c'.repeat(16) }),
      setAttribute: (attribute, value) => (attributes[attribute] = value),
      setStatus: ({ message }) => (record.message = message),
      end: () => spans.push(record),
    };
  };
  globalThis[key] = {
    trace: { getTracer: () => ({ startSpan }) },
    context: { active: () => storage.getStore(), with: (context, work) => storage.run(context, work) },
  };
  t.after(() => delete globalThis[key]);

  const { value } = await run(traceHeaders, [], TRACE);
  await run(decline);
  await run(decline, [], { headers: { 'swim-sensitive': 'pin' } });
  await run(() => { throw new Snooze('1s'); });

  assert.deepEqual(JSON.parse(value), { ...TRACE, traceparent: TRACE.traceparent.replaceAll('b', 'c') });
  assert.deepEqual(spans.map(({ parent, attributes, message }) => [parent, attributes['error.type'], message]), [
    ['b'.repeat(16), undefined, undefined], [undefined, 'DECLINED', 'No funds.'], [undefined, 'DECLINED', undefined],
    [undefined, undefined, undefined],
  ]);
  assert.deepEqual([spans[0].name, spans[0].attributes['messaging.destination.name']], ['a:work', 'a']);
});

test('a second copy of the package has the same classes and the same current job', async () => {
  const [copy, requests] = [await import(`${copyUrl}index.js`), await import(`${copyUrl}client/requests.js`)];
  class Declined extends PermanentError {}
  const error = new copy.PermanentError('No funds.');

  assert.deepEqual([PermanentError, RetryableError, Declined].map((type) => error instanceof type), [true, false, false]);
  assert.deepEqual([new Declined(''), null, 'text'].map((value) => value instanceof copy.PermanentError), [true, false, false]);
  assert.equal((await run(() => new copy.ChildWorkflow('tasks: []'))).case, 'workflow');
  assert.equal((await run(() => requests.jobRequest('a:b', {}, {}, '').enqueuedBy)).value, '"id-1"');
});

test('an exact decimal from a second copy keeps its digits', async () => {
  const [{ ExactDecimal }, digits] = [await import(`${copyUrl}index.js`), '10.962258064516129032258064516'];
  assert.equal(jobRequest(handler('a:b', () => 0), { price: new ExactDecimal(digits) }, {}, '').argumentsJson, `{"price":${digits}}`);
  assert.equal((await run(({ price }) => price instanceof ExactDecimal, [], { argumentsJson: `{"price":${digits}}` })).value, 'true');
});

test('a workflow from an older copy fails instead of being stored as a result', async () => {
  class ChildWorkflow { document = 'tasks: []'; }

  assert.equal((await run(() => new ChildWorkflow())).value.code, 'INVALID_RESULT');
  assert.equal((await run(() => ({ document: 'tasks: []' }))).case, 'outputJson');
});

test('the work that a failure handler enqueues inherits the mark that the node has set', async () => {
  const report = { attempts: 1, code: 'BROKEN', id: 'a'.repeat(32), key: '', message: 'It said "no".', name: 'a:b' };
  const task = { taskId: 'swim-job', argumentsJson: JSON.stringify(report) };
  const headersOf = async (headers) => (await run(() => jobRequest('a:b', {}, {}, '').headers, [], { ...task, headers })).value;

  assert.equal(await headersOf({ 'swim-from-report': '1' }), '{"swim-from-report":"1"}');
  assert.equal(await headersOf({}), '{}');
});

test('after SIGTERM, the process exits unless the application listens too', { skip: process.platform === 'win32' }, () => {
  const outputOf = (setup) => spawnSync(process.execPath, ['--input-type=module', '-e', `
    for (const root of ${JSON.stringify([new URL('../dist/', import.meta.url), copyUrl])}) {
      (await import(root + 'worker/signals.js')).stopOnSignals(async () => console.log('stopped'));
    }
    globalThis[Symbol.for('signal-exit emitter')] = { count: 1 };
    process.on('SIGTERM', () => {});
    ${setup}
    setTimeout(() => console.log('still running'), 60_000);
    process.kill(process.pid, 'SIGTERM');`], { encoding: 'utf8' }).stdout;

  assert.equal(outputOf(''), 'stopped\nstopped\n');
  const cleanup = "process.once('SIGTERM', () => setTimeout(() => { console.log('closed'); process.exit(); }, 400));";
  assert.equal(outputOf(cleanup), 'stopped\nstopped\nclosed\n');
});

test('a test context records what a handler does, and can be cancelled', () => {
  const job = testContext({ attempt: 2, checkpoint: { page: 1 }, headers: { tenant: 'north' } });
  job.saveCheckpoint({ page: job.checkpoint.page + 1 });
  job.progress(0.5, 'half');
  job.log('Slow.', 'warn');
  job.extendDeadline('1m');
  job.cancel('TIMEOUT');

  assert.deepEqual([job.attempt, job.headers.tenant, job.checkpoint, job.signal.reason.code], [2, 'north', { page: 2 }, 'TIMEOUT']);
  assert.deepEqual([job.checkpoints, job.progressReports, job.logs, job.deadlineExtensions],
    [[{ page: 2 }], [{ fraction: 0.5, message: 'half' }], [{ level: 'warn', message: 'Slow.' }], [60_000]]);
  assert.throws(() => testContext({ atempt: 2 }), /Did you mean 'attempt'/);
});
