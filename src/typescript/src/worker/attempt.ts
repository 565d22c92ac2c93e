import { PermanentError } from '../errors.js';
import type { Logger } from '../logger.js';
import { withCurrentJob } from '../util/current-job.js';
import { parseArguments } from '../util/json.js';
import { describeWithoutValues, SENSITIVE_HEADER } from '../util/sensitive.js';
import { show, truncate } from '../util/text.js';
import type { JobContext } from './context.js';
import { abortErrorOf, createContext } from './create-context.js';
import type { Handler } from './handler.js';
import type { Outcome, StopReason, Update } from './messages.js';
import { runMiddleware, type Middleware } from './middleware.js';
import { NOT_STARTED, outcomeOfError, outcomeOfResult, TEXT_MAX, unfinished } from './outcome.js';
import { inSpan } from './span.js';
import type { Task } from './task.js';
import { Throttle } from './throttle.js';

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
  readonly #task: Task;
  readonly #host: AttemptHost;
  #checkpointJson: string;

  // Most attempts need neither of these, so they are created on demand.
  #stop: AbortController | undefined;
  #throttle: Throttle | undefined;

  constructor(task: Task, host: AttemptHost) {
    this.#task = task;
    this.#host = host;
    this.#checkpointJson = task.checkpointJson;
  }

  stop(reason: StopReason): void {
    (this.#stop ??= new AbortController()).abort(abortErrorOf(reason));
  }

  /** Never rejects, because whatever a handler does must fail only its attempt. */
  async run(handler: Handler | undefined, middleware: readonly Middleware[] = []): Promise<Outcome> {
    const task = this.#task;
    // The attempt may have been stopped while another handler was blocking the thread.
    this.#host.poll();
    if (this.#isStopped()) return NOT_STARTED;
    const hasSensitiveValues = Boolean(task.headers[SENSITIVE_HEADER]) || Boolean(handler?.options.sensitive?.length);
    const onError = (thrown: unknown) => this.#onError(thrown, hasSensitiveValues);
    const run = () => this.#callWith(handler, middleware).catch(onError);
    try {
      return await withCurrentJob(task, () => inSpan(task, hasSensitiveValues, run));
    } catch (thrown) {
      // The application's tracer has failed to start the span.
      return onError(thrown);
    } finally {
      this.#throttle?.flush();
    }
  }

  async #callWith(handler: Handler | undefined, middleware: readonly Middleware[]): Promise<Outcome> {
    const { tool, decide } = this.#task;
    if (!handler) throw Object.assign(new Error(`This worker has no handler '${tool}'.`), { code: 'UNKNOWN_TOOL' });
    if (decide) throw new PermanentError(`${tool} was called as a workflow method, but only .NET workers can run workflow methods.`);
    const call = () => this.#call(handler);
    // Middleware gets its own context, because a signal that only middleware has read can't have made the handler stop early.
    return await (middleware.length === 0 ? call() : runMiddleware(middleware, this.#createContext(), call));
  }

  async #call(handler: Handler): Promise<Outcome> {
    const { tool, argumentsJson, checkpointJson } = this.#task;
    const seen = { signal: false };
    const context = this.#createContext(() => { seen.signal = true; });
    const outcome = outcomeOfResult(await handler.run(parseArguments(argumentsJson) as never, context), tool);
    return seen.signal && this.#isStopped() ? unfinished(outcome, this.#checkpointJson !== checkpointJson) : outcome;
  }

  #isStopped(): boolean {
    return this.#stop?.signal.aborted ?? false;
  }

  #onError(thrown: unknown, hasSensitiveValues: boolean): Outcome {
    this.#host.poll();
    const outcome = outcomeOfError(thrown, { isStopped: this.#isStopped(), isShuttingDown: this.#host.isStopping() });
    const isExpected = outcome.case === 'failure' ? outcome.value.snooze : this.#isStopped();
    if (isExpected) return outcome;

    const { tool, attempt, workflowId } = this.#task;
    const text = truncate(stackOf(thrown), TEXT_MAX);
    this.#host.send({ case: 'log', value: { level: 'error', text } });
    const loggable = hasSensitiveValues ? truncate(describeWithoutValues(thrown), TEXT_MAX) : text;
    const verb = outcome.case === 'failure' ? 'failed' : 'was interrupted by the shutdown';
    this.#host.logger.warn(`Attempt ${attempt} of ${tool} (${workflowId}) ${verb}: ${loggable}`);
    return outcome;
  }

  #createContext(onSignalRead?: () => void): JobContext {
    return createContext(this.#task, {
      readSignal: () => {
        onSignalRead?.();
        this.#host.poll();
        return (this.#stop ??= new AbortController()).signal;
      },
      readCheckpointJson: () => this.#checkpointJson,
      send: (update) => {
        if (update.case === 'checkpointJson') this.#checkpointJson = update.value;
        if (update.case !== 'checkpointJson' && update.case !== 'progress') this.#host.send(update);
        else (this.#throttle ??= new Throttle((held) => { this.#host.send(held); })).put(update);
      },
    });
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
