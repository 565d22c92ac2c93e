import { inspect } from 'node:util';
import { PermanentError } from '../errors.js';
import { visibleHeaders } from '../util/current-job.js';
import { toMilliseconds } from '../util/duration.js';
import { parseJson, toCheckpointJson } from '../util/json.js';
import { show, truncate } from '../util/text.js';
import type { JobContext } from './context.js';
import type { StopReason, Update } from './messages.js';
import { TEXT_MAX } from './outcome.js';
import type { Task } from './task.js';

const CHECKPOINT_BYTES_MAX = 32 << 10;

/** Connects a context to a running attempt, or to a unit test. */
export interface ContextHost {
  readSignal(): AbortSignal;
  readCheckpointJson(): string;
  send(update: Update): void;
}

/** Returns the reason with which a context's signal is aborted. */
export function abortErrorOf({ code, message }: StopReason): Error {
  return Object.assign(new Error(message), { name: 'AbortError', code });
}

const HOST = Symbol('host');

// All contexts share these getters. A getter in an object literal would keep its attempt in memory until a full garbage collection.
// They are own properties, so that a copy such as { ...context } has their values.
const SIGNAL = getter((host) => host.readSignal());
const CHECKPOINT = getter((host) => {
  const json = host.readCheckpointJson();
  return json === '' ? undefined : parseJson(json);
});

export function createContext(task: Task, host: ContextHost): JobContext {
  const context: Omit<JobContext, 'signal' | 'checkpoint'> = {
    id: task.workflowId,
    taskId: task.taskId,
    handler: task.tool,
    namespace: task.namespace,
    attempt: task.attempt,
    isLastAttempt: task.lastAttempt ?? false,
    idempotencyKey: task.idempotencyKey,
    fencingToken: task.fencingToken,
    headers: visibleHeaders(task.headers),
    traceparent: task.traceparent || undefined,
    tracestate: task.tracestate || undefined,
    saveCheckpoint(value) {
      const json = toCheckpointJson(value);
      const bytes = Buffer.byteLength(json);
      if (bytes > CHECKPOINT_BYTES_MAX) {
        const message = `The checkpoint has ${bytes} bytes, but the limit is 32 KiB. Save only the position in the work.`;
        throw new PermanentError(message, { code: 'CHECKPOINT_TOO_LARGE' });
      }
      host.send({ case: 'checkpointJson', value: json });
    },
    progress(fraction: unknown, message = '') {
      if (typeof fraction !== 'number') throw new TypeError(`Progress must be a number from 0 to 1, but it is ${show(fraction)}.`);
      // A miscalculated report, such as 0 / 0 for an empty list, is no reason to fail a job.
      host.send({ case: 'progress', value: { fraction: Math.min(Math.max(fraction || 0, 0), 1), message: textOf(message) } });
    },
    log(message, level: unknown = 'info') {
      // JavaScript callers may pass a second value as they would to console.log.
      const isLevel = typeof level === 'string' && /^(trace|debug|info|warn|warning|error|critical)$/.test(level);
      const text = isLevel ? textOf(message) : textOf(`${textOf(message)} ${textOf(level)}`);
      host.send({ case: 'log', value: { level: isLevel ? level : 'info', text } });
    },
    extendDeadline(duration) {
      host.send({ case: 'extendMs', value: BigInt(toMilliseconds(duration, 'The argument of extendDeadline')) });
    },
  };
  Object.defineProperty(context, HOST, { value: host });
  Object.defineProperty(context, 'signal', SIGNAL);
  return Object.defineProperty(context, 'checkpoint', CHECKPOINT) as JobContext;
}

function getter(read: (host: ContextHost) => unknown): PropertyDescriptor {
  return { enumerable: true, configurable: true, get(this: { [HOST]: ContextHost }) { return read(this[HOST]); } };
}

function textOf(value: unknown): string {
  return truncate(typeof value === 'string' ? value : inspect(value), TEXT_MAX);
}
