import { toMilliseconds, type Duration } from './util/duration.js';
import { brand } from './util/shared.js';

/** The error for a call that a node has rejected, or that has reached no node. */
export class SwimError extends Error {
  static { brand(this, 'SwimError'); }

  override readonly name: string = 'SwimError';

  /** A stable code, such as `UNREACHABLE`, `TIMEOUT`, `TLS_FAILED` or `KEY_TAKEN`. */
  readonly code: string;

  /** Whether the same call may succeed later. */
  readonly retryable: boolean;

  /** With `KEY_TAKEN`, the ID of the job or workflow that has the key. */
  readonly holder: string | undefined;

  constructor(code: string, message: string, options: { retryable?: boolean; holder?: string | undefined; cause?: unknown } = {}) {
    super(message, options);
    this.code = code;
    this.retryable = options.retryable ?? false;
    this.holder = options.holder;
  }
}

/** The error with which `result` rejects if a job or workflow has finished without succeeding. */
export class JobFailedError extends Error {
  static { brand(this, 'JobFailedError'); }

  override readonly name: string = 'JobFailedError';

  /** The ID of the job or workflow. */
  readonly id: string;

  /** How it has finished. `partial` means that some tasks succeeded and some failed. */
  readonly state: 'failed' | 'partial' | 'cancelled';

  /** The error code of the task that failed first, such as `CARD_DECLINED`. It is undefined if no task failed. */
  readonly code: string | undefined;

  /** The error message of that task. */
  readonly reason: string | undefined;

  /** The ID of that task. */
  readonly taskId: string | undefined;

  constructor(
    message: string, details: { id: string; state: JobFailedError['state']; code?: string; reason?: string; taskId?: string },
  ) {
    super(message);
    this.id = details.id;
    this.state = details.state;
    this.code = details.code;
    this.reason = details.reason;
    this.taskId = details.taskId;
  }
}

/** Throw this error from a handler to fail the job without further attempts. */
export class PermanentError extends Error {
  static { brand(this, 'PermanentError'); }

  override readonly name: string = 'PermanentError';

  /** The error code that is stored with the job. The default is `TASK_FAILED`. */
  readonly code: string;

  constructor(message: string, options: { code?: string; cause?: unknown } = {}) {
    super(message, options);
    this.code = options.code ?? 'TASK_FAILED';
  }
}

/** Throw this error from a handler to fail the attempt with an error code or a minimum retry delay. Other errors are retried too. */
export class RetryableError extends Error {
  static { brand(this, 'RetryableError'); }

  override readonly name: string = 'RetryableError';

  /** The error code that is stored with the attempt. The default is `TASK_FAILED`. */
  readonly code: string;

  /** The minimum retry delay in milliseconds. */
  readonly retryAfterMs: number;

  constructor(message: string, options: { code?: string; retryAfter?: Duration; cause?: unknown } = {}) {
    super(message, options);
    this.code = options.code ?? 'TASK_FAILED';
    this.retryAfterMs = toMilliseconds(options.retryAfter ?? 0, 'retryAfter');
  }
}

/** Throw this from a handler to run the job again after a delay. A snooze doesn't count as a failed attempt. */
export class Snooze extends Error {
  static { brand(this, 'Snooze'); }

  override readonly name: string = 'Snooze';

  /** The delay in milliseconds. */
  readonly delayMs: number;

  constructor(delay: Duration, reason = 'The handler has snoozed the job.') {
    super(reason);
    this.delayMs = toMilliseconds(delay, 'The delay of a snooze');
  }
}
