import type { Writable } from 'node:stream';
import { setImmediate } from 'node:timers';

type Callback = (error?: Error | null) => void;

/**
 * Makes the messages of one turn of the event loop leave in one write. Connect takes a message only when the previous one has been written,
 * so this reports a write as done while the stream's buffer has room. A write that fails afterward still fails the stream.
 *
 * A unary call thereby ends its request in the same write, instead of waking the node a second time.
 */
export function joinWrites<T extends Writable>(stream: T): T {
  const write = stream.write.bind(stream);
  stream.write = ((chunk: Uint8Array, _: BufferEncoding, done: Callback) => {
    if (stream.writableCorked === 0) {
      stream.cork();
      setImmediate(() => { stream.uncork(); });
    }
    if (!stream.writable || stream.writableLength + chunk.length >= stream.writableHighWaterMark) return write(chunk, done);
    write(chunk);
    done();
    return true;
  }) as T['write'];
  return stream;
}
