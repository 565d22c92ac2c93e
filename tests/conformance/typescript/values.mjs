// The TypeScript program of the values mode. ../README.md is its contract.
import { createInterface } from 'node:readline';
import { inspect, isDeepStrictEqual } from 'node:util';
import { ExactDecimal, handler, Swim } from '../../../src/typescript/dist/index.js';

const samples = {
  text: 'Zoë "\\\n😀 $INPUT',
  surrogate: '\ud83d',
  flag: false,
  integer: -42,
  int64: 2n ** 63n - 1n,
  huge: -(10n ** 30n + 1n),
  real: 0.1 + 0.2,
  round: 1e16,
  large: 12345678901234567000n,
  whole: 3,
  tiny: 1.5e-200,
  extreme: Number.MAX_VALUE,
  least: Number.MIN_VALUE,
  infinity: -Infinity,
  nan: NaN,
  price: 19.99,
  scaled: new ExactDecimal('10.50'),
  prorated: new ExactDecimal('10.962258064516129032258064516'),
  binary: Buffer.of(0, 251, 255, 254),
  instant: new Date('2027-01-09T13:45:30.250+02:00'),
  day: '2027-01-09',
  clock: '13:45:30',
  duration: '1.02:03:04',
  uuid: '0f8fad5b-d9cb-469f-a165-70867728950e',
  color: 'Green',
  urgency: 'Normal',
  payment: { kind: 'refund', cents: 2500, reason: 'damaged' },
  order: { id: 7, lines: [{ price: new ExactDecimal('1234567890123456.78'), color: 'Red', note: null }] },
  stock: { 2: 5, 10: 0 },
  ranking: { pear: 1, apple: 2, plum: 3 },
};

// These members arrive as strings, which docs/reference/serialization.md tells a handler to convert like this.
const conversions = {
  binary: (text) => Buffer.from(text, 'base64'),
  instant: (text) => new Date(text),
};

const sampleOf = (name) => ({ name, [name]: samples[name] });

function compareWithSample({ name, [name]: received }) {
  const value = typeof received === 'string' && name in conversions ? conversions[name](received) : received;
  const isInOrder = name !== 'ranking' || JSON.stringify(value) === JSON.stringify(samples[name]);
  const isEqual = isInOrder && isDeepStrictEqual(value, samples[name]);
  return isEqual ? 'equal' : `the value ${inspect(received, { depth: null, breakLength: Infinity })}`;
}

const own = { take: handler('typescript:take', compareWithSample), give: handler('typescript:give', ({ name }) => sampleOf(name)) };
const swim = new Swim();

function outcomeOf(pool, task, args, compare) {
  return swim.enqueue(pool === 'typescript' ? own[task] : `${pool}:${task}`, args, { attempts: 1 }).then(
    (job) => job.result().then(compare, (error) => error.code),
    (error) => (error instanceof TypeError ? 'NOT_SENT' : error.message),
  );
}

const worker = await swim.worker(Object.values(own)).start();
for await (const line of createInterface({ input: process.stdin })) {
  const { to, names } = JSON.parse(line);
  const replies = names.map(async (name) => ({
    argument: await outcomeOf(to, 'take', sampleOf(name), (verdict) => verdict),
    result: await outcomeOf(to, 'give', { name }, compareWithSample),
  }));
  console.log(JSON.stringify(await Promise.all(replies)));
}
await worker.stop();
