// Builds the requests that save schedules. A run gets the arguments, headers and settings that `enqueue` or `submit` would give it.
import { create } from '@bufbuild/protobuf';
import { CreateScheduleRequestSchema, type CreateScheduleRequest } from '../generated/swim/v1/schedules_pb.js';
import type { EnqueueJobRequest, SubmitWorkflowRequest } from '../generated/swim/v1/workflows_pb.js';
import { checkOptions } from '../util/checks.js';
import { toInt64, type Duration } from '../util/duration.js';
import type { Handler } from '../worker/handler.js';
import { JOB_SCHEDULE, WORKFLOW_SCHEDULE } from './option-checks.js';
import { jobRequest, workflowRequest } from './requests.js';
import type { JobScheduleOptions, ScheduleOptions, WorkflowScheduleOptions } from './schedule-options.js';

// The schedule has these fields itself, or they apply only to a single job.
const NOT_IN_JOB = {
  namespace: '', labels: {}, headers: {}, failureHandler: '', key: '', keyIsGenerated: false, aliases: [], enqueuedBy: '',
};

// These belong to the caller's own run and trace, which a schedule outlives.
const CALLER_HEADERS = ['swim-labels', 'swim-from-report', 'traceparent', 'tracestate'];

export function jobSchedule(
  handler: Handler | string, args: unknown, options: JobScheduleOptions, namespace: string,
): CreateScheduleRequest {
  checkOptions('schedules.set', options, JOB_SCHEDULE);
  const { priority, attempts, timeout, backoff, maxBackoff } = options;
  const job = jobRequest(handler, args, { ...runOptions(options), priority, attempts, timeout, backoff, maxBackoff }, namespace);
  return { ...scheduleOf(job, options), job: { ...job, ...NOT_IN_JOB } };
}

export function workflowSchedule(document: string | object, options: WorkflowScheduleOptions, namespace: string): CreateScheduleRequest {
  checkOptions('schedules.setWorkflow', options, WORKFLOW_SCHEDULE);
  const run = workflowRequest(document, { ...runOptions(options), input: options.input, documents: options.documents }, namespace);
  return { ...scheduleOf(run, options), document: run.document, format: run.format, inputJson: run.inputJson, documents: run.documents };
}

function runOptions({ namespace, labels, failureHandler, headers = {} }: ScheduleOptions) {
  const given = Object.entries(headers).filter((header): header is [string, string] => header[1] !== null);
  return { namespace, labels, failureHandler, headers: Object.fromEntries(given) };
}

function scheduleOf(
  { namespace, labels, failureHandler, headers }: EnqueueJobRequest | SubmitWorkflowRequest, options: ScheduleOptions,
): CreateScheduleRequest {
  const kept = Object.entries(headers).filter(([name]) => options.headers?.[name] !== null && !CALLER_HEADERS.includes(name));
  return create(CreateScheduleRequestSchema, {
    namespace,
    labels,
    failureHandler,
    headers: Object.fromEntries(kept),
    timeZone: options.zone,
    jitter: textOf(options.jitter),
    overlap: options.overlap === 'cancelRunning' ? 'cancel_running' : options.overlap,
    catchUp: options.catchUp,
    catchUpWindow: textOf(options.catchUpWindow),
  });
}

function textOf(duration: Duration | undefined): string | undefined {
  const ms = toInt64(duration);
  return ms === undefined ? undefined : `${ms}ms`;
}
