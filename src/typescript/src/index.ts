export { BatchError } from './client/batch-error.js';
export type { JobDetails, JobState } from './client/job-details.js';
export type { Job } from './client/job.js';
export type {
  ApprovalOptions, CallOptions, CancelOptions, EnqueueOptions, JobQuery, JobRequest, KeyRule, Priority, SignalOptions, StartOptions,
  SubmitOptions,
} from './client/options.js';
export type { JobScheduleOptions, ScheduleOptions, ScheduleQuery, WorkflowScheduleOptions } from './client/schedule-options.js';
export type { ScheduleInfo, Schedules } from './client/schedules.js';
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
export type { Middleware } from './worker/middleware.js';
export type { PoolOptions, WorkerOptions } from './worker/options.js';
export { testContext, type TestContext, type TestContextOptions } from './worker/test-context.js';
export type { Worker } from './worker/worker.js';
