import { nextTick } from 'node:process';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { SwimError } from '../errors.js';
import type { EnqueueJobRequest, SubmitWorkflowResponse } from '../generated/swim/v1/workflows_pb.js';
import type { Endpoint } from '../transport/endpoint.js';
import { traceHeaders, type TraceHeaders } from '../transport/trace-headers.js';
import { abortable, sleep } from '../util/waiting.js';
import { outcomeOf, sizeOf } from './batch.js';

// A job waits for others only while this many calls are in flight, and only for this long.
const CALLS_MAX = 2;
const WAIT_MS = 5;

// A larger job would delay the others. `Failover` runs at most 128 tries at a time, so a shared call stays within the limits of a batch.
const JOB_BYTES_MAX = 16 << 10;

// A node responds when the slowest job is stored. After this time, each job is sent again by itself.
const SLOW_MS = 250;

// That doubles the node's work, so no calls are shared for a while afterward.
const PAUSE_MS = 1_000;

// Only the call that has stored a job reports its warnings. If that is the shared call, the job's own call waits this long for it.
const GRACE_MS = 50;

/** One try of one job. */
interface Entry {
  readonly request: EnqueueJobRequest;
  readonly trace: TraceHeaders;
  readonly deadline: number;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (response: SubmitWorkflowResponse) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Lets concurrent tries of `EnqueueJob` on one node share `EnqueueJobs` calls. Retries, failover and time limits remain with each job's
 * caller. If a shared call fails or is slow, each job gets a call of its own, so it only ever fails with an error that is about itself.
 *
 * A job with a job key is never shared. Sending it twice would report it as `existing`, and another call with its key could overtake it.
 */
export class SharedCalls {
  readonly #endpoint: Endpoint;
  #waiting: Entry[] = [];
  #timer: NodeJS.Timeout | undefined;
  #calls = 0;
  #pausedUntil = 0;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  /** Makes one try, like {@link Endpoint.call}. */
  enqueue(request: EnqueueJobRequest, limitMs: number, signal: AbortSignal | undefined): Promise<SubmitWorkflowResponse> {
    const [now, trace] = [performance.now(), traceHeaders()];
    const canShare = request.keyIsGenerated && now >= this.#pausedUntil && limitMs >= 2 * SLOW_MS && sizeOf(request) <= JOB_BYTES_MAX;
    if (!canShare) return this.#callAlone({ request, trace, deadline: now + limitMs, signal });

    const response = new Promise<SubmitWorkflowResponse>((resolve, reject) => {
      if (this.#waiting.push({ request, trace, deadline: now + limitMs, signal, resolve, reject }) === 1) this.#schedule();
    });
    return signal ? abortable(response, signal) : response;
  }

  // The next tick comes before any I/O, and after all callers that one response has resumed.
  #schedule(): void {
    if (this.#calls < CALLS_MAX) nextTick(() => void this.#flush());
    else this.#timer ??= setTimeout(() => void this.#flush(), WAIT_MS);
  }

  async #flush(): Promise<void> {
    const entries = this.#waiting.filter(isWanted);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#waiting = [];
    if (entries.length === 0) return;
    this.#calls++;
    await (entries.length === 1 ? this.#sendSeparately(entries) : this.#sendTogether(entries));
    this.#calls--;
    if (this.#waiting.length > 0) this.#schedule();
  }

  async #sendTogether(entries: readonly Entry[]): Promise<void> {
    const abandon = new AbortController();
    let separately: Promise<unknown> | undefined;
    let isOver = false;

    // The check is deferred, so that a process whose event loop was blocked first reads the response that has arrived.
    const timer = setTimeout(() => setImmediate(() => {
      if (isOver) return;
      this.#pausedUntil = performance.now() + PAUSE_MS;
      separately = this.#sendSeparately(entries, GRACE_MS).then(() => { abandon.abort(); });
    }), SLOW_MS);

    // The call has a trace context only if all jobs have that one, because it applies to those that have none.
    const jobs = entries.map(({ request, trace }) => (trace.traceparent === undefined ? request : { ...request, ...trace }));
    const first = entries[0]?.trace ?? {};
    const common = entries.every(({ trace }) => trace.traceparent === first.traceparent) ? first : {};
    const limitMs = Math.max(...entries.map(({ deadline }) => deadline)) - performance.now();
    const response = await this.#endpoint.call((api, options) => api.enqueueJobs({ jobs }, options), limitMs, abandon.signal, common)
      .catch(() => undefined);
    isOver = true;
    clearTimeout(timer);
    if (!response) {
      await (separately ?? this.#sendSeparately(entries));
      return;
    }
    entries.forEach(({ resolve, reject }, index) => {
      const outcome = outcomeOf(response.answers[index]);
      // Unless this call has stored the job, the job's own call may do so, and has the last word.
      if (separately && (outcome instanceof SwimError || outcome.existing)) return;
      if (outcome instanceof SwimError) reject(outcome);
      else resolve(outcome);
    });
  }

  async #sendSeparately(entries: readonly Entry[], graceMs = 0): Promise<void> {
    await Promise.all(entries.filter(isWanted).map((entry) => this.#callAlone(entry).then(async (response) => {
      if (response.existing && graceMs > 0) await sleep(graceMs);
      entry.resolve(response);
    }, entry.reject)));
  }

  #callAlone({ request, trace, deadline, signal }: Omit<Entry, 'resolve' | 'reject'>): Promise<SubmitWorkflowResponse> {
    return this.#endpoint.call((api, options) => api.enqueueJob(request, options), deadline - performance.now(), signal, trace);
  }
}

function isWanted({ signal }: Entry): boolean {
  return !signal?.aborted;
}
