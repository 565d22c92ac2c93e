import { SwimError } from '../errors.js';
import { Semaphore } from '../util/semaphore.js';
import { backoff, sleep } from '../util/waiting.js';
import type { Address } from './address.js';
import type { Credentials } from './credentials.js';
import { Endpoint, type Call } from './endpoint.js';
import { isNodeSpecific, isTransient, rejectionOf, retryAfterMs, unreachable } from './failure.js';

// The time that a node has to respond. It doubles whenever that node has used it up.
const FIRST_TRY_MS = 5_000;

// A try with less time than this would hide the real cause behind a timeout.
const LAST_TRY_MS = 250;

// A node allows a token 512 concurrent calls, which the token's other processes need too.
const CALLS_MAX = 64;

/** One try of a call on one node, which behaves like {@link Endpoint.call}. */
export type Try<T> = (endpoint: Endpoint, limitMs: number) => Promise<T>;

/** Returns the delay before a call is repeated. */
export function retryDelay(failures: number, error: SwimError): number {
  return Math.max(backoff(failures, 100, 2_000), retryAfterMs(error));
}

/**
 * Makes calls with failover. A call starts at the node that responded last, and tries the others for as long as the failures are specific
 * to a node. It then waits and starts another round, until its time is used up or no failure is transient. Every request must be safe to
 * repeat.
 */
export class Failover {
  readonly timeoutMs: number;
  readonly #endpoints: readonly Endpoint[];

  // A call has no permit while it backs off. Repeated calls have their own permits, so they neither delay new calls nor wait for a burst.
  readonly #firstRounds = new Semaphore(CALLS_MAX);
  readonly #laterRounds = new Semaphore(CALLS_MAX);
  #preferred = 0;

  // The error of the last call that has used up its time, unless a call has succeeded since.
  #outage: SwimError | undefined;

  constructor(addresses: readonly Address[], credentials: Credentials, timeoutMs: number) {
    this.#endpoints = addresses.map((address) => new Endpoint(address, credentials));
    this.timeoutMs = timeoutMs;
  }

  /** Makes a call that a node answers immediately. */
  call<T>(call: Call<T>, signal: AbortSignal | undefined): Promise<T> {
    return this.run((endpoint, limitMs) => endpoint.call(call, limitMs, signal), signal);
  }

  /** Like `call`, but the caller makes each try. */
  run<T>(tryOn: Try<T>, signal: AbortSignal | undefined): Promise<T> {
    const calledAt = performance.now();
    let startedAt = calledAt;

    // The wait for the first turn counts only during an outage. A burst of calls doesn't time out, and doesn't outlast the limit either.
    const remaining = () => (this.#outage ? calledAt : startedAt) + this.timeoutMs - performance.now();
    const failures = new Map<Endpoint, Failure>();
    const tryNodes = () => this.#tryNodes(tryOn, 0, remaining, failures, signal);
    const first = () => {
      startedAt = performance.now();
      return this.#outage && remaining() < Math.min(LAST_TRY_MS, this.timeoutMs / 2) ? Promise.reject(this.#outage) : tryNodes();
    };
    const later = () => (remaining() < LAST_TRY_MS / 2 ? Promise.resolve(undefined) : tryNodes());
    const round = () => (failures.size === 0 ? this.#firstRounds.run(first, signal) : this.#laterRounds.run(later, signal));
    return this.#repeat(round, remaining, failures, signal);
  }

  /** Makes a call that asks the node to wait for up to `waitMs`. The caller must limit how many of these run at the same time. */
  poll<T>(call: Call<T>, waitMs: number, signal: AbortSignal | undefined): Promise<T> {
    const deadline = performance.now() + this.timeoutMs + waitMs;
    const remaining = () => deadline - performance.now();
    const failures = new Map<Endpoint, Failure>();
    const tryOn: Try<T> = (endpoint, limitMs) => endpoint.call(call, limitMs, signal);
    return this.#repeat(() => this.#tryNodes(tryOn, waitMs, remaining, failures, signal), remaining, failures, signal);
  }

  close(): void {
    for (const endpoint of this.#endpoints) endpoint.close();
  }

  async #repeat<T>(
    runRound: () => Promise<{ response: T } | undefined>, remaining: () => number, failures: ReadonlyMap<Endpoint, Failure>,
    signal: AbortSignal | undefined,
  ): Promise<T> {
    for (let round = 1; ; round++) {
      const success = await runRound();
      if (success) return success.response;
      const errors = [...failures.values()].map(({ error }) => error);
      const failure = this.#summarize(errors);
      if (!errors.some(isTransient)) throw failure;
      const spare = remaining() - LAST_TRY_MS;
      if (spare <= retryAfterMs(failure)) throw this.#outage = failure;
      await sleep(Math.min(retryDelay(round, failure), spare), signal);
    }
  }

  /** Runs one round. Returns undefined if no node has succeeded, and records why in `failures`. */
  async #tryNodes<T>(
    tryOn: Try<T>, waitMs: number, remaining: () => number, failures: Map<Endpoint, Failure>, signal: AbortSignal | undefined,
  ): Promise<{ response: T } | undefined> {
    const order = [...this.#endpoints.slice(this.#preferred), ...this.#endpoints.slice(0, this.#preferred)];
    for (const endpoint of order) {
      signal?.throwIfAborted();
      if (failures.size > 0 && remaining() <= 0) break;
      const earlier = failures.get(endpoint);
      try {
        const response = await tryOn(endpoint, Math.min(FIRST_TRY_MS * 2 ** (earlier?.timeouts ?? 0) + waitMs, remaining()));
        this.#preferred = this.#endpoints.indexOf(endpoint);
        this.#outage = undefined;
        return { response };
      } catch (error) {
        signal?.throwIfAborted();
        if (!(error instanceof SwimError) || !isNodeSpecific(error)) throw error;
        failures.set(endpoint, failureAfter(earlier, error));
        if (this.#endpoints[this.#preferred] === endpoint) this.#preferred = (this.#preferred + 1) % this.#endpoints.length;
      }
    }
    return undefined;
  }

  #summarize(errors: readonly SwimError[]): SwimError {
    const failure = errors.reduce((best, error) => (rankOf(error) >= rankOf(best) ? error : best));
    if (failure.code !== 'UNREACHABLE') return failure;
    return unreachable({ text: this.#endpoints.map(({ address }) => address.text).join(', ') }, failure.cause);
  }
}

/** How the tries of one call have failed at one node. */
interface Failure {
  readonly error: SwimError;
  readonly timeouts: number;

  /** The last error that wasn't a timeout. */
  readonly cause: SwimError | undefined;
}

function failureAfter(earlier: Failure | undefined, error: SwimError): Failure {
  const { timeouts = 0, cause } = earlier ?? {};
  if (error.code !== 'TIMEOUT') return { error, timeouts, cause: error };
  const message = `${error.message} An earlier try failed with ${cause?.code ?? ''}: ${cause?.message ?? ''}`;
  return { error: cause ? new SwimError(error.code, message, { retryable: true, cause }) : error, timeouts: timeouts + 1, cause };
}

// Of the failures of one call, the application gets the one that says the most about the cause.
function rankOf(error: SwimError): number {
  return rejectionOf(error) ? 3 : ['UNREACHABLE', 'TIMEOUT', 'TLS_FAILED'].indexOf(error.code);
}
