export { BatchError } from './client/batch-error.js';
export type { Job } from './client/job.js';
export type {
  CallOptions, CancelOptions, EnqueueOptions, JobRequest, KeyRule, Priority, SignalOptions, StartOptions, SubmitOptions,
} from './client/options.js';
export { JobFailedError, PermanentError, RetryableError, Snooze, SwimError } from './errors.js';
export type { Logger } from './logger.js';
export type { SwimOptions } from './settings.js';
export { Swim } from './swim.js';
export type { Duration } from './util/duration.js';
export type { Received } from './util/json-types.js';
export { ExactDecimal, type JsonNumber } from './util/numbers.js';
export { ChildWorkflow } from './worker/child-workflow.js';
export type { JobContext, LogLevel } from './worker/context.js';
export { handler, type Handler, type HandlerFunction, type HandlerOptions } from './worker/handler.js';
export type { PoolOptions, WorkerOptions } from './worker/options.js';
export type { Worker } from './worker/worker.js';
