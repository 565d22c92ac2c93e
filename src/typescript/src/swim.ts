import { BatchError } from './client/batch-error.js';
import { sendBatch, type BatchEntry } from './client/batch.js';
import { newKey, sendInOrder } from './client/call-ids.js';
import { Job } from './client/job.js';
import { CALL, CANCEL, JOB_REQUEST, SIGNAL } from './client/option-checks.js';
import type { CallOptions, CancelOptions, EnqueueOptions, JobRequest, SignalOptions, SubmitOptions } from './client/options.js';
import { jobRequest, workflowRequest } from './client/requests.js';
import { Results } from './client/results.js';
import { SwimError } from './errors.js';
import { WorkflowState, type SubmitWorkflowResponse } from './generated/swim/v1/workflows_pb.js';
import { readSettings, type Settings, type SwimOptions } from './settings.js';
import { Failover } from './transport/failover.js';
import { rejectionOf } from './transport/failure.js';
import { checkOptions, isRecord, rule, text } from './util/checks.js';
import type { Received } from './util/json-types.js';
import { toJson } from './util/json.js';
import type { Handler } from './worker/handler.js';
import type { WorkerOptions } from './worker/options.js';
import { Worker } from './worker/worker.js';

const LOGGED_WARNINGS_MAX = 100;

const checkJobs = rule('an array of objects such as { handler, args, options }', (value) => Array.isArray(value) && value.every(isRecord));

/**
 * A client of a Swim cluster. Create one for your application. It connects on demand, fails over between nodes, and doesn't keep the
 * process alive while it is idle.
 *
 * Calls reject with a {@link SwimError} if a node rejects them or no node responds, and with a `TypeError` for an invalid argument.
 *
 * @example
 * const swim = new Swim();
 * const job = await swim.enqueue('mail:send', { to: 'ada@example.org' }, { key: 'welcome:42' });
 * console.log(await job.result());
 */
export class Swim {
  readonly #settings: Settings;
  readonly #failover: Failover;
  readonly #results: Results;
  readonly #loggedWarnings = new Set<string>();

  /** Reads the options and the environment variables, such as `SWIM_SERVER` and `SWIM_TOKEN`. It throws if any of them is invalid. */
  constructor(options: SwimOptions = {}) {
    const { servers, credentials, callTimeoutMs } = (this.#settings = readSettings(options));
    this.#failover = new Failover(servers, credentials, callTimeoutMs);
    this.#results = new Results(this.#failover);
  }

  /** Creates a worker for these handlers. Call its `start` method to run them. */
  worker(handlers: readonly Handler[], options: WorkerOptions = {}): Worker {
    return new Worker(this.#settings, handlers, options);
  }

  /** Stores a job. The arguments and the result have the handler's types. */
  enqueue<Args, Result>(
    handler: Handler<Args, Result>,
    ...rest: undefined extends Args ? [args?: NoInfer<Args>, options?: EnqueueOptions] : [args: NoInfer<Args>, options?: EnqueueOptions]
  ): Promise<Job<Received<Result>>>;

  /** Stores a job for a handler in any language, by its name. To start a workflow method, use the name `workflows:NAME`. */
  enqueue<Result = unknown>(handler: string, args?: unknown, options?: EnqueueOptions): Promise<Job<Received<Result>>>;

  async enqueue(handler: Handler | string, args?: unknown, options: EnqueueOptions = {}): Promise<Job> {
    const request = jobRequest(handler, args, options, this.#settings.namespace);
    const send = () => this.#failover.call((workflows, call) => workflows.enqueueJob(request, call), options.signal);
    return this.#jobOf(await sendInOrder(request, send), request.namespace, !request.keyIsGenerated);
  }

  /**
   * Stores any number of jobs with few calls, and returns them in order. Each job is stored or rejected individually. If any job has an
   * error, the call rejects with a {@link BatchError}, which has the outcome of each.
   */
  async enqueueMany<Args = unknown, Result = unknown>(
    jobs: readonly JobRequest<Args, Result>[], options: CallOptions = {},
  ): Promise<Job<Received<Result>>[]> {
    checkJobs(jobs, 'The first argument of enqueueMany');
    checkOptions('enqueueMany', options, CALL);
    const entries = jobs.map((job): BatchEntry => {
      checkOptions<object>('A job of enqueueMany', job, JOB_REQUEST);
      return { request: jobRequest(job.handler, job.args, job.options ?? {}, this.#namespaceOf(options)) };
    });
    await sendBatch(this.#failover, entries, options.signal);
    const results = entries.map(({ request, outcome = new SwimError('INTERNAL', 'The job was not sent.') }) =>
      outcome instanceof SwimError ? outcome : this.#jobOf<Received<Result>>(outcome, request.namespace, !request.keyIsGenerated));
    if (results.every((result) => result instanceof Job)) return results;
    throw new BatchError(results);
  }

  /** Stores a workflow. The document is YAML or JSON text, or an object with the same fields. */
  async submit<Result = unknown>(document: string | object, options: SubmitOptions = {}): Promise<Job<Received<Result>>> {
    const request = workflowRequest(document, options, this.#settings.namespace);
    const send = () => this.#failover.call((workflows, call) => workflows.submitWorkflow(request, call), options.signal);
    return this.#jobOf(await sendInOrder(request, send), request.namespace, options.key !== undefined);
  }

  /**
   * Waits for a job or workflow to finish, and returns its result. If a workflow method continues as a new run, this
   * is the result of the last run. To limit the wait, pass a signal such as `AbortSignal.timeout(60_000)`.
   *
   * It rejects with a `JobFailedError` if the work fails or is cancelled, and with a {@link SwimError} after 15 seconds without a node.
   */
  async result<Result = unknown>(id: string, options: CallOptions = {}): Promise<Received<Result>> {
    text(id, 'The ID');
    checkOptions('result', options, CALL);
    return await this.#results.waitFor(id, this.#namespaceOf(options), options.signal) as Received<Result>;
  }

  /** Sends a signal to a workflow, and returns when the signal is stored. A run that has continued passes it on to its newest run. */
  async signal(id: string, name: string, payload?: unknown, options: SignalOptions = {}): Promise<void> {
    text(id, 'The ID');
    text(name, 'The name of a signal');
    checkOptions('signal', options, SIGNAL);

    // The request keeps one event ID and never goes back to an earlier run, so exactly one run receives the signal.
    const request = {
      workflowId: id,
      namespace: this.#namespaceOf(options),
      name,
      payloadJson: payload === undefined ? '' : toJson(payload),
      headers: { ...options.headers },
      eventId: options.eventId ?? newKey(),
      eventIdIsNew: options.eventId === undefined,
      callerFollows: true,
    };
    for (;;) {
      try {
        await this.#failover.call((workflows, call) => workflows.signalWorkflow(request, call), options.signal);
        return;
      } catch (error) {
        const successor = rejectionOf(error)?.error?.successor;
        if (successor === undefined) throw error;
        request.workflowId = successor;
      }
    }
  }

  /** Requests the cancellation of a job or workflow. Returns false if it has already succeeded or failed. */
  async cancel(id: string, options: CancelOptions = {}): Promise<boolean> {
    text(id, 'The ID');
    checkOptions('cancel', options, CANCEL);
    const request = { workflowId: id, namespace: this.#namespaceOf(options), force: options.force };
    const { state } = await this.#failover.call((workflows, call) => workflows.cancelWorkflow(request, call), options.signal);
    return ![WorkflowState.SUCCEEDED, WorkflowState.PARTIAL, WorkflowState.FAILED].includes(state);
  }

  /** Closes the client's connections when their calls have finished. You need this only to discard a client. Its workers keep running. */
  close(): void {
    this.#failover.close();
  }

  #namespaceOf(options: CallOptions): string {
    return options.namespace ?? this.#settings.namespace;
  }

  #jobOf<Result>(response: SubmitWorkflowResponse, namespace: string, hasOwnKey: boolean): Job<Result> {
    for (const warning of response.warnings) {
      if (this.#loggedWarnings.has(warning) || this.#loggedWarnings.size === LOGGED_WARNINGS_MAX) continue;
      this.#loggedWarnings.add(warning);
      this.#settings.logger.warn(warning);
    }
    return new Job(this, response, namespace, hasOwnKey);
  }
}
