import { BatchError } from './client/batch-error.js';
import { sendBatch, type BatchEntry } from './client/batch.js';
import { newCallId, newKey, sendInOrder } from './client/call-ids.js';
import type { JobDetails } from './client/job-details.js';
import { listJobs } from './client/job-list.js';
import { Job } from './client/job.js';
import { APPROVAL, CALL, CANCEL, JOB_QUERY, JOB_REQUEST, SIGNAL } from './client/option-checks.js';
import type {
  ApprovalOptions, CallOptions, CancelOptions, EnqueueOptions, JobQuery, JobRequest, SignalOptions, SubmitOptions,
} from './client/options.js';
import { jobRequest, workflowRequest } from './client/requests.js';
import { Results } from './client/results.js';
import { getDetails, retry, type Scope } from './client/runs.js';
import { Schedules } from './client/schedules.js';
import { SharedCalls } from './client/shared-calls.js';
import { inSubmissionSpan } from './client/span.js';
import { SwimError } from './errors.js';
import { WorkflowState, type SubmitWorkflowResponse } from './generated/swim/v1/workflows_pb.js';
import { readSettings, type Settings, type SwimOptions } from './settings.js';
import type { Endpoint } from './transport/endpoint.js';
import { Failover } from './transport/failover.js';
import { rejectionOf, unlessMissing } from './transport/failure.js';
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
 * Calls reject with a {@link SwimError} if a node rejects them or no node responds within `callTimeout`, and with a `TypeError` for an
 * invalid argument.
 *
 * @example
 * const swim = new Swim();
 * const job = await swim.enqueue('mail:send', { to: 'ada@example.org' }, { key: 'welcome:42' });
 * console.log(await job.result());
 */
export class Swim {
  /** Creates and manages schedules (recurring jobs). */
  readonly schedules: Schedules;

  readonly #settings: Settings;
  readonly #failover: Failover;
  readonly #results: Results;
  readonly #sharedCalls = new Map<Endpoint, SharedCalls>();
  readonly #loggedWarnings = new Set<string>();

  /** Reads the options and the environment variables, such as `SWIM_SERVER` and `SWIM_TOKEN`. It throws if any of them is invalid. */
  constructor(options: SwimOptions = {}) {
    const { servers, credentials, callTimeoutMs } = (this.#settings = readSettings(options));
    this.#failover = new Failover(servers, credentials, callTimeoutMs);
    const warn = this.#warnOnce.bind(this);
    this.#results = new Results(this.#failover, warn);
    this.schedules = new Schedules(this, this.#failover, this.#settings.namespace, warn);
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
    const { signal } = options;
    const send = () => this.#failover.run((endpoint, limitMs) => this.#sharedCallsTo(endpoint).enqueue(request, limitMs, signal), signal);
    return await inSubmissionSpan([request.handler], async () =>
      this.#jobOf(await sendInOrder(request, send), request.namespace, !request.keyIsGenerated));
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
    if (entries.length === 0) return [];
    return inSubmissionSpan(entries.map(({ request }) => request.handler), async () => {
      await sendBatch(this.#failover, entries, options.signal);
      const results = entries.map(({ request, outcome = new SwimError('INTERNAL', 'The job was not sent.') }) =>
        outcome instanceof SwimError ? outcome : this.#jobOf<Received<Result>>(outcome, request.namespace, !request.keyIsGenerated));
      if (results.every((result) => result instanceof Job)) return results;
      throw new BatchError(results);
    });
  }

  /** Stores a workflow. The document is YAML or JSON text, or an object with the same fields. */
  async submit<Result = unknown>(document: string | object, options: SubmitOptions = {}): Promise<Job<Received<Result>>> {
    const request = workflowRequest(document, options, this.#settings.namespace);
    const send = () => this.#failover.call((workflows, call) => workflows.submitWorkflow(request, call), options.signal);
    return inSubmissionSpan([], async () =>
      this.#jobOf<Received<Result>>(await sendInOrder(request, send), request.namespace, options.key !== undefined));
  }

  /**
   * Waits for a job or workflow to finish, and returns its result. If a workflow method continues as a new run, this
   * is the result of the last run. To limit the wait, pass a signal such as `AbortSignal.timeout(60_000)`.
   *
   * It rejects with a `JobFailedError` if the work fails or is cancelled. During an outage, it logs the cause and keeps waiting.
   */
  async result<Result = unknown>(id: string, options: CallOptions = {}): Promise<Received<Result>> {
    text(id, 'The ID');
    checkOptions('result', options, CALL);
    return await this.#results.waitFor(id, this.#namespaceOf(options), options.signal) as Received<Result>;
  }

  /**
   * Returns the job or workflow that has a key, or null if a majority of the key's owners confirm that there is none. If too few of them
   * respond, it rejects. For a reusable key, this is the newest unfinished one. It doesn't find a job that was enqueued with `after`.
   */
  async find<Result = unknown>(key: string, options: CallOptions = {}): Promise<Job<Received<Result>> | null> {
    text(key, 'The key');
    checkOptions('find', options, CALL);
    const request = { key, namespace: this.#namespaceOf(options) };
    const found = await unlessMissing(this.#failover.call((api, call) => api.findWorkflow(request, call), options.signal));
    return found && new Job(this, { workflowId: found.workflowId, existing: true }, request.namespace, true);
  }

  /** Returns a snapshot of a job or workflow, or null if the ID is malformed or unknown, or it was deleted. */
  async get(id: string, options: CallOptions = {}): Promise<JobDetails | null> {
    text(id, 'The ID');
    checkOptions('get', options, CALL);
    return getDetails(this.#scopeOf(options), id);
  }

  /**
   * Lists jobs and top-level workflows, newest first. It reads pages as you iterate. If nodes are missing, so that the list would be
   * incomplete, the iteration rejects with `NO_REPLICA_REACHABLE`.
   *
   * @example
   * for await (const job of swim.list({ state: 'failed', namePrefix: 'mail:' })) await swim.retry(job.id);
   */
  list(query: JobQuery = {}): AsyncIterableIterator<JobDetails> {
    checkOptions('list', query, JOB_QUERY);
    return listJobs(this.#failover, query, this.#namespaceOf(query));
  }

  /**
   * Runs a failed or cancelled job or workflow again, with a new set of attempts. Returns false if it is unfinished, has succeeded or is
   * outdated, which means that a later call with its key has superseded it, or that the job in its `after` never succeeded.
   */
  async retry(id: string, options: CallOptions = {}): Promise<boolean> {
    text(id, 'The ID');
    checkOptions('retry', options, CALL);
    return retry(this.#scopeOf(options), id);
  }

  /** Answers a workflow's approval with yes. The first answer stands: after a rejection, this rejects with `ALREADY_ANSWERED`. */
  approve(id: string, options: ApprovalOptions = {}): Promise<void> {
    return this.#answer('approve', id, options);
  }

  /** Answers a workflow's approval with no, so that the waiting task fails with `REJECTED`. The first answer stands. */
  reject(id: string, options: ApprovalOptions = {}): Promise<void> {
    return this.#answer('reject', id, options);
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

  /** Cancels the unfinished jobs and workflows that have a key, and returns their IDs. Those that you enqueue afterward still run. */
  async cancelByKey(key: string, options: CallOptions = {}): Promise<string[]> {
    text(key, 'The key');
    checkOptions('cancelByKey', options, CALL);
    const request = { key, namespace: this.#namespaceOf(options), callId: newCallId(), callIsNew: true };
    const send = () => this.#failover.call((api, call) => api.cancelByKey(request, call), options.signal);
    return (await sendInOrder(request, send)).workflowIds;
  }

  /** Closes the client's connections when their calls have finished. Idle connections also close by themselves. Workers keep running. */
  close(): void {
    this.#failover.close();
  }

  async #answer(method: 'approve' | 'reject', id: string, options: ApprovalOptions): Promise<void> {
    checkOptions(method, options, APPROVAL);
    const { event = 'approval', by, comment, ...rest } = options;
    const answer = Object.entries({ approved: method === 'approve', by, comment }).filter(([, value]) => value !== undefined);
    await this.signal(id, event, Object.fromEntries(answer), rest);
  }

  #sharedCallsTo(endpoint: Endpoint): SharedCalls {
    const calls = this.#sharedCalls.get(endpoint) ?? new SharedCalls(endpoint);
    this.#sharedCalls.set(endpoint, calls);
    return calls;
  }

  #scopeOf(options: CallOptions): Scope {
    return { failover: this.#failover, namespace: this.#namespaceOf(options), signal: options.signal };
  }

  #namespaceOf(options: CallOptions): string {
    return options.namespace ?? this.#settings.namespace;
  }

  #jobOf<Result>(response: SubmitWorkflowResponse, namespace: string, hasOwnKey: boolean): Job<Result> {
    for (const warning of response.warnings) this.#warnOnce(warning);
    return new Job(this, response, namespace, hasOwnKey);
  }

  #warnOnce(warning: string): void {
    if (this.#loggedWarnings.has(warning) || this.#loggedWarnings.size === LOGGED_WARNINGS_MAX) return;
    this.#loggedWarnings.add(warning);
    this.#settings.logger.warn(warning);
  }
}
