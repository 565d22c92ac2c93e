import type { Assignment, NodeMessage, WorkerHello, WorkerPing } from '../../generated/swim/v1/workers_pb.js';
import { TIMER_MAX_MS } from '../../util/waiting.js';
import type { FromStream, OutgoingMessage, StopReason, ToStream } from '../messages.js';
import { Outbox } from './outbox.js';
import { SendQueue } from './send-queue.js';

// How long a shutdown waits for the attempts that it has stopped.
const STOP_GRACE_MS = 5_000;

const LEASE_LOST: StopReason = { code: 'LEASE_LOST', message: 'The lease has expired, so the job may run elsewhere.' };
const RELEASED: StopReason = { code: 'RELEASED', message: 'The cluster no longer needs this attempt.' };
const SHUTDOWN: StopReason = { code: 'SHUTDOWN', message: 'The worker is shutting down.' };

interface HeldAttempt {
  readonly token: string;
  readonly outbox: Outbox;
  isStopped: boolean;
  leaseTimer?: NodeJS.Timeout;
}

/**
 * Implements the worker's side of docs/reference/worker-protocol.md. Attempts outlive streams: each stays here until a node releases it,
 * and its messages are sent again after a reconnect.
 */
export class WorkerState {
  readonly #hello: WorkerHello;
  readonly #drainTimeoutMs: number;
  readonly #post: (message: FromStream) => void;
  readonly #attempts = new Map<string, HeldAttempt>();
  #queue: SendQueue | undefined;

  /** The last ping on the current stream. */
  #ping: WorkerPing | undefined;
  #leaseTimer: NodeJS.Timeout | undefined;
  #phase: 'running' | 'draining' | 'cancelling' | 'finished' = 'running';

  constructor(hello: WorkerHello, drainTimeoutMs: number, post: (message: FromStream) => void) {
    this.#hello = hello;
    this.#drainTimeoutMs = drainTimeoutMs;
    this.#post = post;
  }

  /** Whether a node has accepted the current stream. */
  get isConnected(): boolean {
    return this.#ping !== undefined;
  }

  get isFinished(): boolean {
    return this.#phase === 'finished';
  }

  /** Returns the messages to send on a new stream. */
  openStream(): AsyncIterable<OutgoingMessage> {
    const queue = (this.#queue = new SendQueue());
    if (this.#phase !== 'running') queue.drain();
    // Running attempts go first, so that their deadline extensions don't wait behind large results.
    const outboxes = [...this.#attempts.values()].map(({ outbox }) => outbox).sort((a, b) => Number(a.hasEnded) - Number(b.hasEnded));
    for (const outbox of outboxes) outbox.resend();
    return queue.messages({ ...this.#hello, tokens: [...this.#attempts.keys()] });
  }

  onDisconnected(): void {
    this.#queue?.close();
    this.#queue = this.#ping = undefined;
    this.#finishIfDrained();
  }

  onNodeMessage({ token, kind }: NodeMessage): void {
    const attempt = this.#attempts.get(token);
    if (kind.case === 'ping') this.#onPing(kind.value);
    else if (!attempt) this.#start(token, kind.case === 'assignment' ? kind.value : undefined);
    else if (kind.case === 'cancel') this.#stop(attempt, { code: kind.value, message: `The attempt was stopped: ${kind.value}.` });
    else if (kind.case === 'leaseUntilUnixMs') this.#stopAt(attempt, kind.value);
    else if (kind.case === 'release') this.#release(attempt);
    this.#finishIfDrained();
  }

  onApplicationMessage(message: ToStream): void {
    if (message.type === 'drain') this.#drain();
    else if (message.type === 'update') this.#attempts.get(message.token)?.outbox.update(message.update);
    else this.#attempts.get(message.token)?.outbox.end(message.outcome);
  }

  #onPing(ping: WorkerPing): void {
    if (!this.#ping) {
      this.#log('info', `Worker ${this.#hello.workerId} is connected to node ${ping.node}.`);
      this.#post({ type: 'connected' });
    }
    this.#ping = ping;
    this.#queue?.heartbeat();

    // The check is deferred, so that a process which was suspended first reads the pings that have arrived.
    clearTimeout(this.#leaseTimer);
    const timer = (this.#leaseTimer = setTimeout(() => setImmediate(() => {
      if (this.#leaseTimer === timer) this.#stopAll(LEASE_LOST);
    }), Math.min(Number(ping.leaseMs), TIMER_MAX_MS)));
  }

  #start(token: string, assignment: Assignment | undefined): void {
    if (!assignment) return;
    const attempt: HeldAttempt = { token, outbox: new Outbox(token, (ready) => this.#queue?.add(ready)), isStopped: false };
    this.#attempts.set(token, attempt);
    const { leaseUntilUnixMs } = assignment;
    if (this.#phase === 'cancelling' || (leaseUntilUnixMs > 0 && leaseUntilUnixMs <= Date.now())) {
      attempt.outbox.end({ case: 'stopped', value: true });
      return;
    }
    this.#post({ type: 'run', token, assignment });
    if (leaseUntilUnixMs > 0) this.#stopAt(attempt, leaseUntilUnixMs);
  }

  #stopAt(attempt: HeldAttempt, unixMs: bigint): void {
    clearTimeout(attempt.leaseTimer);
    const remainingMs = Math.min(Math.max(Number(unixMs) - Date.now(), 0), TIMER_MAX_MS);
    attempt.leaseTimer = setTimeout(() => this.#stop(attempt, LEASE_LOST), remainingMs);
  }

  /** Returns false if the attempt has already finished or been stopped. */
  #stop(attempt: HeldAttempt, reason: StopReason): boolean {
    if (attempt.isStopped || attempt.outbox.hasEnded) return false;
    attempt.isStopped = true;
    this.#post({ type: 'stop', token: attempt.token, reason });
    return true;
  }

  #stopAll(reason: StopReason): void {
    const { length } = [...this.#attempts.values()].filter((attempt) => this.#stop(attempt, reason));
    if (length > 0) this.#log('warn', `${reason.message} Running attempts that are being stopped: ${length}.`);
  }

  #release(attempt: HeldAttempt): void {
    this.#stop(attempt, RELEASED);
    clearTimeout(attempt.leaseTimer);
    attempt.outbox.discard();
    this.#queue?.remove(attempt.outbox);
    this.#attempts.delete(attempt.token);
  }

  #drain(): void {
    if (this.#phase !== 'running') return;
    this.#phase = 'draining';
    this.#queue?.drain();
    setTimeout(() => {
      if (this.isFinished) return;
      this.#phase = 'cancelling';
      this.#stopAll(SHUTDOWN);
      setTimeout(() => { this.#finish(); }, STOP_GRACE_MS);
    }, Math.min(this.#drainTimeoutMs, TIMER_MAX_MS));
    this.#finishIfDrained();
  }

  // A node assigns nothing before the first heartbeat, or after it has confirmed the drain.
  #finishIfDrained(): void {
    if (this.#phase !== 'running' && this.#attempts.size === 0 && (this.#ping?.drained ?? true)) this.#finish();
  }

  #finish(): void {
    if (this.isFinished) return;
    this.#phase = 'finished';
    const { size } = this.#attempts;
    if (size > 0) this.#log('warn', `The worker stops before a node has confirmed all outcomes. Attempts that may run again: ${size}.`);
    this.#post({ type: 'finished' });
  }

  #log(level: 'info' | 'warn', message: string): void {
    this.#post({ type: 'log', level, message });
  }
}
