import { RetryableError } from '../errors.js';
import type { JobContext } from './context.js';

/**
 * Code that runs around every attempt of a worker. `next` runs the remaining middleware and the handler, and rejects with their error.
 *
 * Middleware can fail an attempt by throwing, but can't make it succeed: its return value is ignored, and an error that it catches still
 * fails the attempt. If it doesn't call `next`, the attempt fails with `HANDLER_NOT_CALLED`. If it doesn't await `next`, the attempt still
 * waits for the handler. A second call to `next` throws.
 */
export type Middleware = (job: JobContext, next: () => Promise<void>) => unknown;

/** Calls the handler inside the middleware, of which the first is the outermost, and returns what the handler returns. */
export async function runMiddleware<T>([first, ...rest]: readonly Middleware[], job: JobContext, handle: () => Promise<T>): Promise<T> {
  if (!first) return await handle();
  const call: { inner?: Promise<T>; isClosed?: true } = {};
  const next = () => {
    if (call.isClosed) throw new Error('A middleware can call next() only once, and only before it returns.');
    call.isClosed = true;
    call.inner = runMiddleware(rest, job, handle);
    const done = call.inner.then(() => undefined);
    // If the middleware doesn't await this, the handler's error must not terminate the process as an unhandled rejection.
    done.catch(() => undefined);
    return done;
  };

  try {
    await first(job, next);
  } finally {
    // A running handler still needs its slot and its concurrency keys.
    call.isClosed = true;
    await call.inner?.catch(() => undefined);
  }
  if (call.inner) return await call.inner;
  const message = 'A middleware returned without calling next(), so the handler has not run. To reject a job, throw a PermanentError.';
  throw new RetryableError(message, { code: 'HANDLER_NOT_CALLED' });
}
