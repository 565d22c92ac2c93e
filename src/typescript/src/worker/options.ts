import type { Duration } from '../util/duration.js';
import type { Middleware } from './middleware.js';

/** The options of a worker. A pool is the part of a handler's name before the colon. */
export interface WorkerOptions {
  /** The number of jobs that the worker runs at the same time in each pool. The default is four per processor, and at least 16. */
  slots?: number | undefined;

  /** The number of jobs that the worker runs at the same time across all pools. Set it to 1 if your handlers block the event loop. */
  totalSlots?: number | undefined;

  /** The options of individual pools, by name. */
  pools?: Readonly<Record<string, PoolOptions>> | undefined;

  /** The capabilities that the tasks of a workflow can require, such as `gpu`. */
  capabilities?: readonly string[] | undefined;

  /** The code to run around every attempt. The first middleware is the outermost. */
  middleware?: readonly Middleware[] | undefined;

  /** How long running jobs can continue after `stop` or `SIGTERM`, before their signals are aborted. The default is 8 seconds. */
  drainTimeout?: Duration | undefined;

  /**
   * Whether `SIGTERM` and `SIGINT` stop the worker gracefully. The process then exits, unless your application also listens for the
   * signal. The default is true.
   */
  handleSignals?: boolean | undefined;
}

/** The options of one of a worker's pools. */
export interface PoolOptions {
  /** The number of the pool's jobs that the worker runs at the same time. */
  slots?: number | undefined;

  /** Whether the pool's jobs run without counting toward `totalSlots`. */
  exemptFromTotal?: boolean | undefined;
}
