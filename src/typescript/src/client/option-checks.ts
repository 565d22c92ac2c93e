import { types } from 'node:util';
import { abortSignal, anything, count, duration, flag, isRecord, oneOf, record, rule, text, textMap, type Checks } from '../util/checks.js';
import { isHandler } from '../worker/handler.js';
import type {
  ApprovalOptions, CallOptions, CancelOptions, EnqueueOptions, JobQuery, JobRequest, SignalOptions, StartOptions, SubmitOptions,
} from './options.js';
import type { JobScheduleOptions, ScheduleOptions, ScheduleQuery, WorkflowScheduleOptions } from './schedule-options.js';

const date = rule('a valid Date', (value) => types.isDate(value) && !Number.isNaN(value.getTime()));
const anyText = rule('a string', (value) => typeof value === 'string');

export const handlerOrName = rule("a handler or its name, such as 'mail:send'", (value) => typeof value === 'string' || isHandler(value));

export const CALL: Checks<CallOptions> = { namespace: text, signal: abortSignal };
export const SIGNAL: Checks<SignalOptions> = { eventId: text, headers: textMap, ...CALL };
export const APPROVAL: Checks<ApprovalOptions> = { by: text, comment: anyText, event: text, ...SIGNAL };
export const CANCEL: Checks<CancelOptions> = { force: flag, ...CALL };
export const JOB_REQUEST: Checks<JobRequest> = { handler: handlerOrName, args: anything, options: anything };

const START: Checks<StartOptions> = {
  key: text,
  ifKeyExists: oneOf('once', 'skipWhileOpen', 'skipUntilStarted', 'replace'),
  maxDelay: duration,
  after: rule('a job or its ID', (value) => (typeof value === 'string' ? value !== '' : isRecord(value) && typeof value.id === 'string')),
  evenIfFailed: flag,
  evenIfCancelled: flag,
  headers: (value, name) => {
    textMap(isRecord(value) ? Object.fromEntries(Object.entries(value).filter(([, item]) => item !== null)) : value, name);
  },
  labels: textMap,
  failureHandler: handlerOrName,
  consistency: oneOf('any', 'majority'),
  ack: oneOf('hinted', 'local', 'k', 'all'),
  ...CALL,
};

export const SUBMIT: Checks<SubmitOptions> = { input: anything, documents: textMap, ...START };

export const ENQUEUE: Checks<EnqueueOptions> = {
  ...START,
  delay: duration,
  at: date,
  priority: oneOf('critical', 'high', 'normal', 'low', 'background'),
  attempts: count,
  timeout: duration,
  backoff: duration,
  maxBackoff: duration,
  concurrencyKey: text,
};

export const JOB_QUERY: Checks<JobQuery> = {
  state: oneOf('waiting', 'scheduled', 'queued', 'running', 'retrying', 'succeeded', 'failed', 'cancelled'),
  namePrefix: text,
  key: text,
  search: text,
  error: text,
  labels: textMap,
  enqueuedSince: date,
  enqueuedBefore: date,
  finishedSince: date,
  finishedBefore: date,
  dueSince: date,
  dueBefore: date,
  pageSize: count,
  ...CALL,
};

const SCHEDULE: Checks<ScheduleOptions> = {
  zone: text,
  jitter: duration,
  overlap: oneOf('skip', 'queue', 'cancelRunning', 'allow'),
  catchUp: oneOf('latest', 'all', 'none'),
  catchUpWindow: duration,
  headers: record,
  labels: textMap,
  failureHandler: handlerOrName,
  ...CALL,
};

export const JOB_SCHEDULE: Checks<JobScheduleOptions> = {
  ...SCHEDULE, priority: ENQUEUE.priority, attempts: count, timeout: duration, backoff: duration, maxBackoff: duration,
};

export const WORKFLOW_SCHEDULE: Checks<WorkflowScheduleOptions> = { ...SCHEDULE, input: anything, documents: textMap };
export const SCHEDULE_QUERY: Checks<ScheduleQuery> = { nameContains: text, ...CALL };
