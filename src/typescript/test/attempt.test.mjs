import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { jobRequest } from '../dist/client/requests.js';
import { handler } from '../dist/index.js';
import { Attempt } from '../dist/worker/attempt.js';
import { createHello, indexHandlers } from '../dist/worker/hello.js';

test('a job that a handler enqueues under a reusable key names its caller', async () => {
  const callerIn = (namespace) => jobRequest('a:poll', {}, { key: 'k', ifKeyExists: 'replace' }, namespace).enqueuedBy;
  const poll = handler('a:poll', async () => {
    await setImmediate();
    return [callerIn(''), callerIn('other')];
  });
  const assignment = { tool: 'a:poll', workflowId: 'id-1', namespace: 'default', argumentsJson: '{}', checkpointJson: '', headers: {} };
  const host = { logger: console, isStopping: () => false, send() {}, poll() {} };

  const outcome = await new Attempt(assignment, host).run(poll);

  assert.deepEqual(JSON.parse(outcome.value), ['id-1', '']);
  assert.equal(callerIn(''), '');
});

test('a job that a handler enqueues inherits the labels, even if its headers are full', async () => {
  const inherited = (headers) => jobRequest('a:next', {}, { headers }, '').headers['swim-labels'] ?? null;
  const first = handler('a:first', (_, context) => [context.headers, inherited({}), inherited({ a: 'x'.repeat(4090) })]);
  const headers = { 'swim-labels': 'customer=42' };
  const assignment = { tool: 'a:first', workflowId: 'id-1', namespace: 'default', argumentsJson: '{}', checkpointJson: '', headers };

  const outcome = await new Attempt(assignment, { logger: console, isStopping: () => false, send() {}, poll() {} }).run(first);

  assert.deepEqual(JSON.parse(outcome.value), [{}, 'customer=42', 'customer=42']);
  assert.equal(inherited({}), null);
});

test("the application's log has the frames of a sensitive handler's error, but no messages", async () => {
  const logged = [];
  const host = { logger: { warn: (text) => logged.push(text) }, isStopping: () => false, send() {}, poll() {} };
  const fail = ({ token }) => { throw new TypeError(`Rejected\n    at ${token}`, { cause: new Error(token, { cause: token }) }); };
  const assignment = { tool: 'a:reset', workflowId: 'id-1', argumentsJson: '{"token":"hush"}', checkpointJson: '', headers: {} };

  await new Attempt(assignment, host).run(handler('a:reset', { sensitive: ['token'] }, fail));
  await new Attempt({ ...assignment, headers: { 'swim-sensitive': 'token' } }, host).run(handler('a:reset', fail));
  await new Attempt(assignment, host).run(handler('a:reset', fail));

  assert.deepEqual(logged.map((text) => text.includes('hush')), [false, false, true]);
  assert.match(logged[0], /TypeError\n {4}at .*attempt\.test\.mjs[^]*Caused by: Error/);
});

test('a result is unmarked only if its handler says so', () => {
  const declared = (options) => createHello(indexHandlers([handler('a:reset', options, () => {})]), {}).pools[0].tasks[0].sensitive;

  assert.deepEqual(declared({ sensitive: ['token'] }), ['token']);
  assert.deepEqual(declared({ sensitive: ['token'], sensitiveResult: false }), ['token', 'swim-unmarked-result']);
  assert.deepEqual(declared({ sensitiveResult: false }), []);
});

test('a validator in place of a JSON Schema is rejected', () => {
  class ObjectValidator {
    type = 'object';
    parse() {}
  }

  assert.throws(() => handler('a:sign-up', { inputSchema: new ObjectValidator() }, () => {}), /must be a JSON Schema as plain data/);
  assert.ok(handler('a:sign-up', { inputSchema: { type: 'object', properties: { parse: { type: 'string' } } } }, () => {}));
});

test('a job has the marks of its handler and its caller', () => {
  const reset = handler('a:reset', { sensitive: ['token'] }, () => {});

  assert.equal(jobRequest(reset, {}, { headers: { 'swim-sensitive': 'pin' } }, '').headers['swim-sensitive'], 'pin,token');
  assert.throws(() => handler('a:reset', { sensitive: 'token' }, () => {}), /an array of names/);
});
