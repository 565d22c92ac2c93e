import type { SubmitWorkflowResponse } from '../generated/swim/v1/workflows_pb.js';
import type { Swim } from '../swim.js';
import type { JobDetails } from './job-details.js';
import type { ApprovalOptions, CallOptions, CancelOptions, SignalOptions } from './options.js';

/** A job or workflow that the cluster has stored. To use it from another process, pass its `id` to the methods of `Swim`. */
export class Job<Result = unknown> {
  /** The ID, as 32 hexadecimal digits. */
  readonly id: string;

  /** The namespace that it is stored in. */
  readonly namespace: string;

  /** Whether the key had already been used, so that nothing new was stored. */
  readonly existing: boolean;

  /** Whether no majority has confirmed the key. The job then waits for one, and is cancelled if another job gets the key. */
  readonly keyUnconfirmed: boolean;

  /** The node's warnings, such as that no worker has the handler. */
  readonly warnings: readonly string[];

  readonly #swim: Swim;

  /** @internal */
  constructor(swim: Swim, response: Partial<SubmitWorkflowResponse> & { workflowId: string }, namespace: string, hasOwnKey: boolean) {
    this.#swim = swim;
    this.id = response.workflowId;
    this.namespace = namespace || 'default';
    // A generated key exists only if an earlier try of the same call has stored it.
    this.existing = hasOwnKey && response.existing === true;
    this.keyUnconfirmed = response.keyUnconfirmed ?? false;
    this.warnings = response.warnings ?? [];
  }

  /** Returns the job's data, so that a handler can return the job. */
  toJSON(): Pick<Job, 'id' | 'namespace' | 'existing' | 'keyUnconfirmed' | 'warnings'> {
    const { id, namespace, existing, keyUnconfirmed, warnings } = this;
    return { id, namespace, existing, keyUnconfirmed, warnings };
  }

  /** Waits for the result. See {@link Swim.result}. */
  result(options?: Omit<CallOptions, 'namespace'>): Promise<Result> {
    return this.#swim.result(this.id, { ...options, namespace: this.namespace }) as Promise<Result>;
  }

  /** Sends a signal. See {@link Swim.signal}. */
  signal(name: string, payload?: unknown, options?: Omit<SignalOptions, 'namespace'>): Promise<void> {
    return this.#swim.signal(this.id, name, payload, { ...options, namespace: this.namespace });
  }

  /** Approves the workflow. See {@link Swim.approve}. */
  approve(options?: Omit<ApprovalOptions, 'namespace'>): Promise<void> {
    return this.#swim.approve(this.id, { ...options, namespace: this.namespace });
  }

  /** Rejects the workflow's approval. See {@link Swim.reject}. */
  reject(options?: Omit<ApprovalOptions, 'namespace'>): Promise<void> {
    return this.#swim.reject(this.id, { ...options, namespace: this.namespace });
  }

  /** Reads the current state. See {@link Swim.get}. */
  get(options?: Omit<CallOptions, 'namespace'>): Promise<JobDetails | null> {
    return this.#swim.get(this.id, { ...options, namespace: this.namespace });
  }

  /** Runs it again after a failure or cancellation. See {@link Swim.retry}. */
  retry(options?: Omit<CallOptions, 'namespace'>): Promise<boolean> {
    return this.#swim.retry(this.id, { ...options, namespace: this.namespace });
  }

  /** Requests cancellation. See {@link Swim.cancel}. */
  cancel(options?: Omit<CancelOptions, 'namespace'>): Promise<boolean> {
    return this.#swim.cancel(this.id, { ...options, namespace: this.namespace });
  }
}
