import type { Duration } from '../util/duration.js';
import type { Handler } from '../worker/handler.js';
import type { JobState } from './job-details.js';

/**
 * What happens if another job or workflow has the key.
 *
 * - `once`: the existing one is returned, even if it has finished.
 * - `skipWhileOpen`: the existing one is returned unless it has finished.
 * - `skipUntilStarted`: the existing one is returned unless it has started. Otherwise, the new one runs after it.
 * - `replace`: the new one replaces one that hasn't started or is waiting for a retry. Otherwise, the new one runs after it.
 */
export type KeyRule = 'once' | 'skipWhileOpen' | 'skipUntilStarted' | 'replace';

/** The order in which waiting jobs start. */
export type Priority = 'critical' | 'high' | 'normal' | 'low' | 'background';

/** The options of every call. */
export interface CallOptions {
  /** The namespace of the job or workflow. The default is the client's. */
  namespace?: string | undefined;

  /** Stops waiting for the call, which then rejects with the signal's reason. This doesn't cancel the job or workflow. */
  signal?: AbortSignal | undefined;
}

/** The options that jobs and workflows have in common. The cluster supplies the defaults. */
export interface StartOptions extends CallOptions {
  /** The key that prevents duplicates. Set it if you may repeat the call after an error. */
  key?: string | undefined;

  /** What happens if the key has been used. The default is `once`. */
  ifKeyExists?: KeyRule | undefined;

  /** With `replace`, the longest time by which a series of replacements can postpone the start. */
  maxDelay?: Duration | undefined;

  /** The job or workflow, or its ID, that must succeed before this one starts. */
  after?: string | { readonly id: string } | undefined;

  /** Whether to start even if `after` fails. */
  evenIfFailed?: boolean | undefined;

  /** Whether to start even if `after` is cancelled. */
  evenIfCancelled?: boolean | undefined;

  /** Values that handlers receive besides their arguments, such as a tenant ID. They override inherited ones, and `null` removes one. */
  headers?: Readonly<Record<string, string | null>> | undefined;

  /** Labels by which you can filter in the dashboard and the `swim` command. */
  labels?: Readonly<Record<string, string>> | undefined;

  /** The handler, or its name, to call after a permanent failure. It receives `id`, `name`, `key`, `code`, `message` and `attempts`. */
  failureHandler?: string | Handler | undefined;

  /** With `majority`, work runs only on the side of a network partition that has a majority. */
  consistency?: 'any' | 'majority' | undefined;

  /** How many nodes must have stored the request before the call returns: one (`local`), two (`k`) or every owner (`all`). */
  ack?: 'hinted' | 'local' | 'k' | 'all' | undefined;
}

/** The options of a job. */
export interface EnqueueOptions extends StartOptions {
  /** How long the job waits before it can start. */
  delay?: Duration | undefined;

  /** The earliest time at which the job can start. You can't also set `delay`. */
  at?: Date | undefined;

  /** The job's priority. */
  priority?: Priority | undefined;

  /** The maximum number of attempts. It overrides the handler's setting. */
  attempts?: number | undefined;

  /** The time limit of each attempt. It overrides the handler's setting. */
  timeout?: Duration | undefined;

  /** The delay before the first retry. It doubles after each failure. */
  backoff?: Duration | undefined;

  /** The longest retry delay. */
  maxBackoff?: Duration | undefined;

  /** Jobs with the same concurrency key run one at a time. */
  concurrencyKey?: string | undefined;
}

/** One job for `enqueueMany`. */
export type JobRequest<Args = unknown, Result = unknown> = (undefined extends Args ? unknown : { args: unknown }) & {
  /** The handler, or its name. */
  handler: Handler<Args, Result> | string;

  /** The handler's arguments. */
  args?: NoInfer<Args>;

  /** The job's options. */
  options?: Omit<EnqueueOptions, 'signal'> | undefined;
};

/** The options of a workflow. */
export interface SubmitOptions extends StartOptions {
  /** The value that the document reads as `$INPUT`. */
  input?: unknown;

  /** The documents that `run` refers to, by their paths relative to the main document. */
  documents?: Readonly<Record<string, string>> | undefined;
}

/** The options of a signal. */
export interface SignalOptions extends CallOptions {
  /** Signals with the same name and event ID count as one. Set it if you may repeat the call after an error. */
  eventId?: string | undefined;

  /** The headers for the steps that handle the signal. */
  headers?: Readonly<Record<string, string>> | undefined;
}

/** The options of an approval or a rejection. */
export interface ApprovalOptions extends SignalOptions {
  /** The event that the workflow waits for. The default is `approval`. */
  event?: string | undefined;

  /** Who has decided. It is stored with the decision. */
  by?: string | undefined;

  /** A comment to store with the decision. */
  comment?: string | undefined;
}

/** Which jobs and workflows to list. They must match every filter that you set. */
export interface JobQuery extends CallOptions {
  state?: JobState | undefined;

  /** The beginning of the name of the handler or workflow, such as `mail:`. */
  namePrefix?: string | undefined;

  /** The key. All stored jobs with that key match. */
  key?: string | undefined;

  /** A text that occurs in an argument value, a header, the key, a label or the name, in any letter case. */
  search?: string | undefined;

  /** An error code, or a part of an error message, in any letter case. */
  error?: string | undefined;

  /** The labels that a job must have. */
  labels?: Readonly<Record<string, string>> | undefined;

  enqueuedSince?: Date | undefined;
  enqueuedBefore?: Date | undefined;
  finishedSince?: Date | undefined;
  finishedBefore?: Date | undefined;
  dueSince?: Date | undefined;
  dueBefore?: Date | undefined;

  /** How many jobs each call reads, from 1 to 1,000. The default is 100. It doesn't limit the list. */
  pageSize?: number | undefined;
}

/** The options of a cancellation. */
export interface CancelOptions extends CallOptions {
  /** Whether to terminate a workflow method without running its cleanup code. */
  force?: boolean | undefined;
}
