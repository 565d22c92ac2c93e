import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Outbox } from '../dist/worker/stream/outbox.js';
import { SendQueue } from '../dist/worker/stream/send-queue.js';

// Returns an accepted stream, and a list that describes the messages that it has sent after its heartbeat.
async function open(context, supportsOutputs = true) {
  const [queue, sent] = [Object.assign(new SendQueue(), { supportsOutputs }), []];
  const read = async () => {
    for await (const { token, kind } of queue.messages({})) {
      sent.push(kind.case === 'outputs' ? kind.value.outputs.map((one) => `${one.token}=${one.outputJson[0]}`) : `${token} ${kind.case}`);
    }
  };
  void read();
  context.after(() => queue.close());
  queue.heartbeat(false);
  await setImmediate();
  sent.length = 0;
  return { sent, outboxOf: (token) => new Outbox(token, (ready) => queue.add(ready)) };
}

const output = (value) => ({ case: 'outputJson', value });

test("results share a message, but never overtake their own attempt's updates", async (t) => {
  const { sent, outboxOf } = await open(t);
  const [a, b, c, d] = [...'abcd'].map((token) => outboxOf(token));
  a.end(output('1'));
  b.update({ case: 'log', value: { text: 'Done.' } });
  b.end(output('2'));
  c.end({ case: 'stopped', value: true });
  d.end(output('4'));
  await setImmediate();

  assert.deepEqual(sent, [['a=1', 'd=4'], 'b log', 'c stopped', 'b outputJson']);
});

test('a node that cannot read shared results gets each separately', async (t) => {
  const { sent, outboxOf } = await open(t, false);
  for (const token of 'ab') outboxOf(token).end(output('1'));
  await setImmediate();

  assert.deepEqual(sent, ['a outputJson', 'b outputJson']);
});

test('large results are spread over several messages', async (t) => {
  const { sent, outboxOf } = await open(t);
  for (const token of 'abc') outboxOf(token).end(output('1'.repeat(40_000)));
  await setImmediate();

  assert.deepEqual(sent, [['a=1', 'b=1'], 'c outputJson']);
});
