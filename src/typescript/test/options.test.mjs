import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { handler, Swim } from '../dist/index.js';
import { parseAddresses } from '../dist/transport/address.js';
import { toMilliseconds } from '../dist/util/duration.js';
import { createHello, indexHandlers } from '../dist/worker/hello.js';

// These calls fail before they connect.
const swim = new Swim({ servers: '127.0.0.1:1', token: '' });
const send = handler('mail:send', { aliases: ['old:send'], concurrency: 2 }, () => {});

test('a misspelled option is rejected with the closest name', async () => {
  assert.throws(() => new Swim({ server: 'a' }), /Did you mean 'servers'/);
  assert.throws(() => handler('a:b', { concurency: 1 }, () => {}), /Did you mean 'concurrency'/);
  assert.throws(() => swim.worker([send], { pools: { mails: {} } }), /the worker's pools are mail, old/);
  await assert.rejects(swim.enqueue(send, {}, { delay_ms: 5 }), /Did you mean 'delay'/);
  await assert.rejects(swim.enqueueMany([{ handler: send, key: 'k' }]), /Its options are handler, args, options/);
});

test('an invalid value is rejected with its name', async () => {
  assert.throws(() => handler('send', () => {}), /POOL:TASK/);
  assert.throws(() => handler('a:b', { concurrency: 0 }, () => {}), /'concurrency'.*positive integer/);
  assert.throws(() => swim.worker([send, send]), /two handlers with the name 'mail:send'/);
  await assert.rejects(swim.enqueue(send, {}, { headers: { tenant: 7 } }), /'tenant' has the type number/);
  await assert.rejects(swim.enqueue(send, {}, { ifKeyExists: 'replace' }), /needs the option 'key'/);
  await assert.rejects(swim.submit('flows/order.yaml'), /looks like a path/);
});

test('an error never quotes a token', () => {
  const secret = `swimu_${'A'.repeat(100)}`;
  for (const options of [secret, { token: secret }, { tokenFile: secret }, { servers: secret, token: '' }]) {
    assert.throws(() => new Swim(options), (error) => !error.message.includes('AAAA'));
  }
});

test('quoted settings are rejected', () => {
  assert.throws(() => new Swim({ token: '"swimu_A"' }), /quotation mark/);
  assert.throws(() => new Swim({ servers: "'127.0.0.1:1'", token: '' }), /quotation mark/);
});

test('a token file is read as UTF-8', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swim-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const tokenFile = join(folder, 'token');
  const cases = [['\ufeff', 'utf8', /is a join token/], ['\ufeff', 'utf16le', /U\+FFFD.*UTF-16/], ['', 'utf16le', /U\+0000.*UTF-16/]];
  for (const [mark, encoding, error] of cases) {
    writeFileSync(tokenFile, `${mark}swimj_A\r\n`, encoding);
    assert.throws(() => new Swim({ tokenFile }), error);
  }
});

test('durations are milliseconds or have units', () => {
  assert.deepEqual([0.2, '1.1s', '1h 30m', '2d', '5ms'].map((each) => toMilliseconds(each, 'x')), [1, 1_100, 5_400_000, 172_800_000, 5]);
  for (const invalid of [-1, NaN, Infinity, '', '5', '5 months', null]) assert.throws(() => toMilliseconds(invalid, 'x'), TypeError);
});

test('addresses have the formats of the .NET client', () => {
  assert.deepEqual(parseAddresses('a [::1]:5, http://b_1:80/,', 'x').map(({ text }) => text), ['a:7400', '[::1]:5', 'b_1:80']);
  for (const invalid of [',', '::1', 'a:0', 'a:65536', 'a/b', 'https://a']) assert.throws(() => parseAddresses(invalid, 'x'), TypeError);
});

test('an alias is declared in its own pool, and shares the limits of its handler', () => {
  const { pools } = createHello(indexHandlers([send]), { slots: 3, pools: { old: { slots: 1 } } });
  const summary = pools.map(({ name, slots, tasks: [{ limits }] }) => [name, slots, limits.aliasOf, limits.concurrency]);
  assert.deepEqual(summary, [['mail', 3, '', 2], ['old', 1, 'mail:send', 2]]);
});

test('a limit by arguments declares how they are read', () => {
  const formOf = (concurrencyBy) =>
    createHello(indexHandlers([handler('a:b', { concurrency: 1, concurrencyBy }, () => {})]), {}).pools[0].tasks[0].limits.argumentFormJson;
  assert.deepEqual(JSON.parse(formOf('*')), { wrappers: ['swim-value'], members: [], others: {} });
  assert.deepEqual(JSON.parse(formOf('id')).members, [{ names: ['id'], case_sensitive: true }]);
  assert.equal(formOf('header:tenant'), '');
});
