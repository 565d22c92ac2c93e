import { randomBytes } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { AssignmentSchema } from '../generated/swim/v1/workers_pb.js';
import { anything, checkOptions, count, flag, rule, text, textMap, type Checks } from '../util/checks.js';
import { parseJson, toCheckpointJson } from '../util/json.js';
import type { JobContext } from './context.js';
import { abortErrorOf, createContext } from './create-context.js';
import { taskOf } from './task.js';

/** The values that a test context reports. By default, it describes the first attempt of a new job that has retries left. */
export type TestContextOptions = {
  [Name in Exclude<keyof JobContext, 'signal' | 'saveCheckpoint' | 'progress' | 'log' | 'extendDeadline'>]?: JobContext[Name] | undefined;
};

/** A context for a unit test, which records what the handler does with it. */
export interface TestContext extends JobContext {
  /** The entries that the handler has logged. */
  readonly logs: readonly { readonly level: string; readonly message: string }[];

  /** The progress that the handler has reported. */
  readonly progressReports: readonly { readonly fraction: number; readonly message: string }[];

  /** The checkpoints that the handler has saved, each as the next attempt would read it. */
  readonly checkpoints: readonly unknown[];

  /** The arguments of the handler's calls to `extendDeadline`, in milliseconds. */
  readonly deadlineExtensions: readonly number[];

  /** Aborts the signal. The code is that of its reason, such as `TIMEOUT` or `SHUTDOWN`. The default is `CANCELLED`. */
  readonly cancel: (code?: string) => void;
}

const CHECKS: Checks<TestContextOptions> = {
  attempt: count,
  isLastAttempt: flag,
  id: text,
  taskId: text,
  handler: text,
  namespace: text,
  idempotencyKey: text,
  fencingToken: rule('a bigint', (value) => typeof value === 'bigint'),
  headers: textMap,
  traceparent: text,
  tracestate: text,
  checkpoint: anything,
};

/**
 * Creates a context with which a unit test can call a handler, without a cluster.
 *
 * @example
 * const job = testContext({ attempt: 2 });
 * await send.run({ to: 'ada@example.org' }, job);
 * assert.equal(job.logs.length, 1);
 */
export function testContext(options: TestContextOptions = {}): TestContext {
  checkOptions('testContext', options, CHECKS);
  const { id = randomBytes(16).toString('hex'), attempt = 1, traceparent, tracestate } = options;
  const task = create(AssignmentSchema, {
    workflowId: id,
    taskId: options.taskId ?? 'swim-job',
    tool: options.handler ?? 'test:handler',
    namespace: options.namespace ?? 'default',
    attempt,
    lastAttempt: options.isLastAttempt,
    idempotencyKey: options.idempotencyKey ?? id,
    fencingToken: options.fencingToken ?? BigInt(attempt),
    headers: { ...options.headers } as Record<string, string>,
    traceparent,
    tracestate,
  });

  const stop = new AbortController();
  const logs: TestContext['logs'][number][] = [];
  const progressReports: TestContext['progressReports'][number][] = [];
  const checkpoints: unknown[] = [];
  const deadlineExtensions: number[] = [];
  let checkpointJson = options.checkpoint === undefined ? '' : toCheckpointJson(options.checkpoint);
  const context = createContext(taskOf(task), {
    readSignal: () => stop.signal,
    readCheckpointJson: () => checkpointJson,
    send({ case: kind, value }) {
      if (kind === 'log') logs.push({ level: value.level ?? '', message: value.text ?? '' });
      else if (kind === 'progress') progressReports.push({ fraction: value.fraction ?? 0, message: value.message ?? '' });
      else if (kind === 'checkpointJson') checkpoints.push(parseJson(checkpointJson = value));
      else deadlineExtensions.push(Number(value));
    },
  });
  const cancel = (code = 'CANCELLED') => { stop.abort(abortErrorOf({ code, message: `The attempt was stopped: ${code}.` })); };
  return Object.assign(context, { logs, progressReports, checkpoints, deadlineExtensions, cancel });
}
