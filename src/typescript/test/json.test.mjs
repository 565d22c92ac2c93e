import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { parseArguments, parseJson, toArgumentsJson, toCheckpointJson, toJson } from '../dist/util/json.js';
import { ExactDecimal } from '../dist/util/numbers.js';

test('a number is read as a number only if it has that value and is written back with it', () => {
  const cases = [
    ['9007199254740991', 9007199254740991],
    ['10000000000000000', 1e16],
    ['1e+30', 1e30],
    ['1.7976931348623157e+308', Number.MAX_VALUE],
    ['5e-324', Number.MIN_VALUE],
    ['4.9406564584124654e-324', new ExactDecimal('4.9406564584124654e-324')],
    ['0.12345678901234568', 0.12345678901234568],
    ['-9007199254740993', -9007199254740993n],
    ['1152921504606846976', 2n ** 60n],
    ['1152921504606847000', 1152921504606847000n],
    ['1000000000000000000000', 10n ** 21n],
    ['1234567890123456.78', new ExactDecimal('1234567890123456.78')],
    ['9.000000000000001', new ExactDecimal('9.000000000000001')],
    ['1.00000000000000000001e+30', new ExactDecimal('1.00000000000000000001e+30')],
    ['"9007199254740993"', '9007199254740993'],
  ];
  for (const [json, value] of cases) {
    assert.deepEqual(parseJson(`["€",${json},"é"]`), ['€', value, 'é']);
    assert.deepEqual(parseJson(json), value);
    assert.deepEqual(parseJson(`{"0000000000000000.1 ": 0.30000000000000004, "a": ${json}\n}`).a, value);
    assert.equal(toJson(['€', value, 'é']), `["€",${json},"é"]`);
  }
  assert.deepEqual(parseJson('[1.50000000000000000000,1E+30,0.00000000000000000000,1e400]'), [1.5, 1e30, 0, new ExactDecimal('1e400')]);
});

test('an integer has the same type in every notation, and can be sent on', () => {
  const cases = [
    ['3.0', 3],
    ['1E2', 100],
    ['1E+16', 1e16],
    ['-9007199254740993.00', -9007199254740993n],
    ['9.007199254740993E+15', 9007199254740993n],
    ['1.2345678901234567E+19', 12345678901234567000n],
    ['1.23456789e20', 123456789000000000000n],
    ['1000000000000000000001.0', 10n ** 21n + 1n],
  ];
  for (const [json, value] of cases) {
    assert.equal(parseJson(json), value);
    assert.deepEqual(parseJson(toJson(parseJson(`{"a":[${json}]}`))), { a: [value] });
  }
});

test('a long decimal cannot be used as a rounded number by accident', async () => {
  const price = parseJson('33.333333333333333333');
  for (const use of [() => price + 1, () => price * 2, () => price < 34, () => Math.round(price)]) assert.throws(use, /toNumber/);
  assert.equal(`${price}`, '33.333333333333333333');
  assert.equal(JSON.stringify({ price }), '{"price":33.333333333333333333}');
  assert.equal(price.toNumber(), 100 / 3);
  assert.throws(() => new ExactDecimal('1,5'), TypeError);

  const otherCopy = await import('../dist/util/numbers.js?copy');
  assert.ok(price instanceof otherCopy.ExactDecimal);
  assert.equal(toJson(new otherCopy.ExactDecimal('1.5')), '1.5');
});

test('every double arrives as itself, unless it is rejected', () => {
  for (let exponent = -323; exponent <= 308; exponent++) {
    for (const value of ['1', '-1.5', '1.2345678901234567'].map((digits) => Number(`${digits}e${exponent}`))) {
      let json;
      try {
        json = toArgumentsJson(value, true);
      } catch (error) {
        assert.ok(exponent >= 16 && exponent <= 20, `${value}: ${error.message}`);
        continue;
      }
      assert.equal(parseArguments(json), value);
    }
  }
});

test('a large string with many escapes is read together with a big integer', () => {
  const value = { text: '"\n'.repeat(500_000), id: 2n ** 64n };
  assert.deepEqual(parseJson(toJson(value)), value);
});

test('values that JSON lacks are written as the .NET client writes them, unless the handler is in JavaScript', () => {
  const cases = [
    [Buffer.from('hi'), 'aGk='],
    [new Uint8Array([104, 105]), 'aGk='],
    [new URL('a:b'), 'a:b'],
    [new Date(0), '1970-01-01T00:00:00.000Z'],
  ];
  for (const [value, text] of cases) {
    assert.equal(toArgumentsJson({ value }), `{"value":"${text}"}`);
    assert.throws(() => toArgumentsJson({ value }, true), /'value' cannot be written/);
    assert.throws(() => toCheckpointJson({ value }), /'value' cannot be written/);
  }
  assert.equal(toJson(undefined), 'null');
});

test('a number that JSON or a node lacks is rejected with its path, whoever receives it', () => {
  for (const price of [NaN, Infinity, -Infinity, 10n ** 309n, new ExactDecimal('1e-400'), { toJSON: () => NaN }]) {
    for (const write of [toJson, toArgumentsJson, toCheckpointJson]) {
      assert.throws(() => write({ lines: [{}, { price }] }), { name: 'TypeError', message: /^'lines\[1\]\.price' cannot be written/ });
    }
  }
});

test('a checkpoint is read back with the same types, or is rejected', () => {
  const checkpoint = { id: 2n ** 63n - 1n, total: new ExactDecimal('33.333333333333333333'), lowest: Number.MAX_VALUE };
  assert.deepEqual(parseJson(toCheckpointJson(checkpoint)), checkpoint);
  for (const id of [5n, new ExactDecimal('1.5')]) assert.throws(() => toCheckpointJson({ id }), /'id'.*another type of number/);
});

test('converting a member leaves the original unchanged, and calls toJSON once with its key', () => {
  const keys = [];
  const value = { list: [1, { id: 1n }], ['__proto__']: new Date(0), own: { toJSON: (key) => ({ calls: keys.push(key), id: 2n }) } };
  assert.equal(toJson(value), '{"list":[1,{"id":1}],"__proto__":"1970-01-01T00:00:00.000Z","own":{"calls":1,"id":2}}');
  assert.deepEqual([value.list, keys], [[1, { id: 1n }], ['own']]);
});

test('plain data is accepted wherever it comes from', () => {
  class Row { id = 1; }
  const values = [new Row(), runInNewContext('({ id: 1 })'), Object.assign(Object.create(null), { id: 1 }), { id: 1, note: undefined }];
  for (const value of values) assert.equal(toArgumentsJson(value, true), '{"id":1}');
  assert.equal(toArgumentsJson({ toJSON: '😀\\ud83d' }, true), '{"toJSON":"😀\\\\ud83d"}');
});

test('values that would lose their data are rejected', () => {
  assert.throws(() => toJson({ users: new Map() }), /'users'.*Map/);
  assert.throws(() => toJson({ user: Promise.resolve() }), /'user'.*Await it/);
  assert.throws(() => toJson(() => 1), /function/);
  assert.throws(() => toJson([1, undefined]), /'\[1\]'.*undefined/);
  assert.throws(() => toJson(new Array(1)), /'\[0\]'.*undefined/);
  assert.throws(() => toJson({ '\ud83d': 1 }), /surrogate/);

  const cycle = { children: [] };
  cycle.children.push(cycle, cycle);
  assert.throws(() => toJson(cycle), { name: 'TypeError', message: /circular/ });

  const balances = new WeakMap();
  class Account { id = 1; get balance() { return balances.get(this); } }
  class Savings extends Account {}
  class Secret { #text = 'x'; static reveal(secret) { return secret.#text; } }
  const values = [
    new Error('x'), new ArrayBuffer(1), new Blob(['x']), new URLSearchParams('a=1'), /x/, new Map().values(), new Date(NaN), () => 1,
    Symbol('x'), { [Symbol('greater')]: 5 }, /x/.exec('x'), new Savings(), new Secret(), Object.create({ inherited: 1 }), '\ud83d', 2 ** 60,
  ];
  for (const value of values) assert.throws(() => toJson({ value }), /'value' cannot be written/);
});

test('arguments that are not an object travel as swim-value', () => {
  assert.equal(toArgumentsJson([1]), '{"swim-value":[1]}');
  for (const args of [7, null, 'text', [1], { to: 'ada' }, { 'swim-value': 7 }, { 'swim-null': true }]) {
    assert.deepEqual(parseArguments(toArgumentsJson(args, true)), args);
  }
});

test('the null marker of a typed flow is applied and removed', () => {
  assert.equal(parseArguments('{"swim-null":true,"to":null}'), null);
  assert.deepEqual(parseArguments('{"swim-null":false,"to":"ada"}'), { to: 'ada' });
});
