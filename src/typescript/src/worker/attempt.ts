import { inspect } from 'node:util';
import { PermanentError } from '../errors.js';
import type { Assignment } from '../generated/swim/v1/workers_pb.js';
import type { Logger } from '../logger.js';
import { currentJob, LABELS_HEADER } from '../util/current-job.js';
import { toMilliseconds } from '../util/duration.js';
import { parseArguments, parseJson, toJson } from '../util/json.js';
import { describeWithoutValues, SENSITIVE_HEADER } from '../util/sensitive.js';
import { show, truncate } from '../util/text.js';
import type { JobContext } from './context.js';
import type { Handler } from './handler.js';
import type { Outcome, StopReason, Update } from './messages.js';
import { outcomeOfError, outcomeOfResult, STOPPED, TEXT_MAX, unfinished } from './outcome.js';
import { Throttle } from './throttle.js';

const CHECKPOINT_BYTES_MAX = 32 << 10;

// These headers control failure reports, inherited labels and masking. A handler must not copy them to other jobs.
const INTERNAL_HEADERS = ['swim-from-report', 'swim-report-limit', LABELS_HEADER, SENSITIVE_HEADER];

/** What an attempt needs from its worker. */
export interface AttemptHost {
  readonly logger: Logger;
  isStopping(): boolean;
  send(update: Update): void;

  /** Processes the messages that have arrived, without returning to the event loop. */
  poll(): void;
}

/** Runs one attempt on the application's thread. */
export class Attempt {
  readonly #assignment: Assignment;
  readonly #host: AttemptHost;
  readonly #stop = new AbortController();
  readonly #throttle = new Throttle((update) => { this.#host.send(update); });
  #wasSignalRead = false;
  #hasCheckpointAdvanced = false;

  constructor(assignment: Assignment, host: AttemptHost) {
    this.#assignment = assignment;
    this.#host = host;
  }

  stop({ code, message }: StopReason): void {
    this.#stop.abort(Object.assign(new Error(message), { name: 'AbortError', code }));
  }

  /** Never rejects, because whatever a handler does must fail only its attempt. */
  async run(handler: Handler | undefined): Promise<Outcome> {
    const { tool, argumentsJson, decide, workflowId, namespace } = this.#assignment;
    // The attempt may have been stopped while another handler was blocking the thread.
    this.#host.poll();
    if (this.#isStopped()) return STOPPED;
    try {
      if (!handler) throw Object.assign(new Error(`This worker has no handler '${tool}'.`), { code: 'UNKNOWN_TOOL' });
      if (decide) throw new PermanentError(`${tool} was called as a workflow method, but only .NET workers can run workflow methods.`);
      const run = () => handler.run(parseArguments(argumentsJson) as never, this.#createContext());
      const labels = this.#assignment.headers[LABELS_HEADER];
      const outcome = outcomeOfResult(await currentJob.run({ workflowId, namespace, labels }, run), tool);
      return this.#wasSignalRead && this.#isStopped() ? unfinished(outcome, this.#hasCheckpointAdvanced) : outcome;
    } catch (thrown) {
      this.#host.poll();
      const outcome = outcomeOfError(thrown, { isStopped: this.#isStopped(), isShuttingDown: this.#host.isStopping() });
      const isExpected = outcome.case === 'failure' ? outcome.value.snooze : this.#isStopped();
      if (!isExpected) this.#logError(thrown, handler, outcome.case === 'failure' ? 'failed' : 'was interrupted by the shutdown');
      return outcome;
    } finally {
      this.#throttle.flush();
    }
  }

  #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  #logError(thrown: unknown, handler: Handler | undefined, verb: string): void {
    const { tool, attempt, workflowId, headers } = this.#assignment;
    const text = truncate(stackOf(thrown), TEXT_MAX);
    this.#host.send({ case: 'log', value: { level: 'error', text } });
    const hasSensitiveValues = Boolean(headers[SENSITIVE_HEADER]) || Boolean(handler?.options.sensitive?.length);
    const loggable = hasSensitiveValues ? truncate(describeWithoutValues(thrown), TEXT_MAX) : text;
    this.#host.logger.warn(`Attempt ${attempt} of ${tool} (${workflowId}) ${verb}: ${loggable}`);
  }

  #createContext(): JobContext {
    const [task, host, throttle, { signal }] = [this.#assignment, this.#host, this.#throttle, this.#stop];
    const textOf = (value: unknown) => truncate(typeof value === 'string' ? value : inspect(value), TEXT_MAX);
    let { checkpointJson } = task;
    const onSignalRead = () => { this.#wasSignalRead = true; };
    const onCheckpoint = () => { this.#hasCheckpointAdvanced = checkpointJson !== task.checkpointJson; };
    return {
      id: task.workflowId,
      taskId: task.taskId,
      handler: task.tool,
      namespace: task.namespace,
      attempt: task.attempt,
      isLastAttempt: task.lastAttempt ?? false,
      idempotencyKey: task.idempotencyKey,
      fencingToken: task.fencingToken,
      headers: Object.fromEntries(Object.entries(task.headers).filter(([name]) => !INTERNAL_HEADERS.includes(name))),
      traceparent: task.traceparent || undefined,
      tracestate: task.tracestate || undefined,
      get signal() {
        onSignalRead();
        host.poll();
        return signal;
      },
      get checkpoint() {
        return checkpointJson === '' ? undefined : parseJson(checkpointJson);
      },
      saveCheckpoint(value) {
        const json = toJson(value);
        const bytes = Buffer.byteLength(json);
        if (bytes > CHECKPOINT_BYTES_MAX) {
          const message = `The checkpoint has ${bytes} bytes, but the limit is 32 KiB. Save only the position in the work.`;
          throw new PermanentError(message, { code: 'CHECKPOINT_TOO_LARGE' });
        }
        throttle.put({ case: 'checkpointJson', value: (checkpointJson = json) });
        onCheckpoint();
      },
      progress(fraction: unknown, message = '') {
        if (typeof fraction !== 'number') throw new TypeError(`Progress must be a number from 0 to 1, but it is ${show(fraction)}.`);
        // A miscalculated report, such as 0 / 0 for an empty list, is no reason to fail a job.
        throttle.put({ case: 'progress', value: { fraction: Math.min(Math.max(fraction || 0, 0), 1), message: textOf(message) } });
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
  }
}

// Leaves out an error's other properties, because those of HTTP and database clients often hold credentials.
function stackOf(thrown: unknown, depth = 0): string {
  try {
    const { stack, cause } = Object(thrown) as { stack?: unknown; cause?: unknown };
    if (typeof stack !== 'string') return show(thrown);
    return cause === undefined || depth === 3 ? stack : `${stack}\nCaused by: ${stackOf(cause, depth + 1)}`;
  } catch {
    return 'The error cannot be read.';
  }
}
