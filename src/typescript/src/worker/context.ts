import type { Duration } from '../util/duration.js';

/** The level of an entry in an attempt's log. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Describes the attempt that a handler is running, and reports on it. The functions never wait, and you can destructure them. */
export interface JobContext {
  /** The ID of the job, or of the workflow that the task belongs to. */
  readonly id: string;

  /** The ID of the task within its workflow. */
  readonly taskId: string;

  /** The name under which the handler was called. */
  readonly handler: string;

  /** The namespace of the job. */
  readonly namespace: string;

  /** The number of this attempt, starting at 1. */
  readonly attempt: number;

  /** Whether the job fails permanently if this attempt fails. */
  readonly isLastAttempt: boolean;

  /** A key that is the same for every attempt. Pass it to other systems, so that they can ignore a repeated request. */
  readonly idempotencyKey: string;

  /** A number that increases each time the task is assigned. A system that stores it can reject the writes of an older attempt. */
  readonly fencingToken: bigint;

  /** The headers that the job or workflow was submitted with. Work that the handler enqueues inherits them. */
  readonly headers: Readonly<Record<string, string | undefined>>;

  /** The submitter's W3C trace context, if there is one. */
  readonly traceparent: string | undefined;

  /** The W3C trace state that accompanies `traceparent`. */
  readonly tracestate: string | undefined;

  /**
   * Is aborted when the attempt must stop: after a cancellation or timeout, when the worker loses its lease, or at the end of a shutdown.
   * Its reason is an `AbortError` with a `code` such as `CANCELLED`. Then stop as soon as you can. If a handler has read this property
   * and returns after the abort, its work may be incomplete, so the attempt doesn't succeed.
   *
   * Reading this property also checks for news from the node, so a loop that blocks the thread can call `job.signal.throwIfAborted()`.
   */
  readonly signal: AbortSignal;

  /** The latest checkpoint of this or an earlier attempt, or undefined if there is none. */
  readonly checkpoint: unknown;

  /**
   * Saves a value of up to 32 KiB of JSON for the next attempt. It is sent in the background, so a crash can lose the latest one. Throws a
   * `TypeError` for a value that would be read back as another type, such as a `Date`, or a `bigint` that a `number` can hold.
   */
  readonly saveCheckpoint: (value: unknown) => void;

  /** Reports the fraction of the work that is complete, from 0 to 1. */
  readonly progress: (fraction: number, message?: string) => void;

  /** Adds an entry to the attempt's log, which the dashboard and `swim logs` show. The default level is `info`. */
  readonly log: (message: string, level?: LogLevel) => void;

  /** Extends the timeout, so that the attempt can run for at least this long from now. */
  readonly extendDeadline: (duration: Duration) => void;
}
