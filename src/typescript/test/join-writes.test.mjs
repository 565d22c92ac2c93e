import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { joinWrites } from '../dist/transport/join-writes.js';

// Like Connect, this waits for each write before it starts the next.
async function writeAll(stream, chunks, onWritten = () => {}) {
  for (const chunk of chunks) await new Promise((resolve) => stream.write(chunk, 'binary', resolve)).then(onWritten);
}

test('the messages of one turn leave in one write', async () => {
  const writes = [];
  const writev = (chunks, done) => {
    writes.push(chunks.map(({ chunk }) => chunk).join(''));
    done();
  };
  const stream = joinWrites(new Writable({ writev }));

  await writeAll(stream, ['a', 'b', 'c'].map((text) => Buffer.from(text)));
  await setImmediate();
  await writeAll(stream, [Buffer.from('d')]);
  await setImmediate();

  assert.deepEqual(writes, ['abc', 'd']);
});

test('a stream that is full takes no more messages', async () => {
  let written = 0;
  const stream = joinWrites(new Writable({ highWaterMark: 25, writev() {} }));

  void writeAll(stream, Array(10).fill(Buffer.alloc(10)), () => written++);
  await setImmediate();

  assert.deepEqual([written, stream.writableLength], [2, 30]);
});
