import { write } from 'node:fs';
import type { Assignment, NodeMessage, WorkerHello, WorkerPing } from '../../generated/swim/v1/workers_pb.js';
import { renew } from '../../util/renew.js';
import { TIMER_MAX_MS } from '../../util/waiting.js';
import type { FromStream, OutgoingMessage, StopReason, ToStream } from '../messages.js';
import { NOT_STARTED } from '../outcome.js';
import type { StartGate } from '../start-gate.js';
import { taskOf } from '../task.js';
import { LoopWatch } from './loop-watch.js';
import { Outbox } from './outbox.js';
import { SendQueue } from './send-queue.js';

// How long a shutdown waits for the attempts that it has stopped.
const STOP_GRACE_MS = 5_000;

const NAMED_HANDLERS_MAX = 5;

const LEASE_LOST: StopReason = { code: 'LEASE_LOST', message: 'The lease has expired, so the job may run elsewhere.' };
const RELEASED: StopReason = { code: 'RELEASED', message: 'The cluster no longer needs this attempt.' };
const SHUTDOWN: StopReason = { code: 'SHUTDOWN', message: 'The worker is shutting down.' };

interface HeldAttempt {
  readonly token: string;
  readonly tool: string;
  readonly workflowId: string;
  readonly outbox: Outbox;

  /** The attempt's number at the `StartGate`. An attempt without one is never handed back. */
  ticket?: bigint;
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
  readonly #gate: StartGate;
  readonly #loop: LoopWatch;
  readonly #post: (message: FromStream) => void;
  #attempts = new Map<string, HeldAttempt>();
  #tickets = 0n;
  #queue: SendQueue | undefined;
  #isClosing = false;

  /** What has blocked the application's thread in the current or last stall. */
  #blocker = '';

  /** The last ping on the current stream. */
  #ping: WorkerPing | undefined;
  #leaseTimer: NodeJS.Timeout | undefined;
  #phase: 'running' | 'draining' | 'cancelling' | 'finished' = 'running';

  constructor(hello: WorkerHello, drainTimeoutMs: number, gate: StartGate, post: (message: FromStream) => void) {
    this.#hello = hello;
    this.#drainTimeoutMs = drainTimeoutMs;
    this.#gate = gate;
    this.#loop = new LoopWatch(() => { post({ type: 'probe' }); }, () => { this.#onStallChanged(); });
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

  /** Asks the node for no more tasks on this stream, so that none is in flight when the stream is closed. */
  prepareToClose(): void {
    this.#isClosing = true;
  }

  onDisconnected(): void {
    this.#isClosing = false;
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

  /** Waits briefly if the application's thread is starting a series of attempts, because more results are then likely to follow. */
  waitForMoreMessages(): void {
    this.#gate.waitForSeries(this.#tickets);
  }

  onApplicationMessage(message: ToStream): void {
    if (message.type === 'drain') this.#drain();
    else if (message.type === 'turn') this.#loop.onTurn();
    else if (message.type === 'update') this.#attempts.get(message.token)?.outbox.update(message.update);
    else this.#attempts.get(message.token)?.outbox.end(message.outcome);
  }

  #onPing(ping: WorkerPing): void {
    if (!this.#ping) {
      this.#log('info', `Worker ${this.#hello.workerId} is connected to node ${ping.node}.`);
      this.#post({ type: 'connected' });
    }
    this.#ping = ping;
    if (this.#queue) this.#queue.supportsOutputs = ping.supportsOutputs;
    this.#heartbeat();

    // The check is deferred, so that a process which was suspended first reads the pings that have arrived.
    clearTimeout(this.#leaseTimer);
    const timer = (this.#leaseTimer = setTimeout(() => setImmediate(() => {
      if (this.#leaseTimer === timer) this.#stopAll(LEASE_LOST);
    }), Math.min(Number(ping.leaseMs), TIMER_MAX_MS)));
  }

  #heartbeat(): void {
    if (this.#ping) this.#queue?.heartbeat(this.#loop.isStalled || this.#isClosing);
  }

  #onStallChanged(): void {
    this.#heartbeat();
    if (this.#loop.isStalled) {
      const firstWaiting = this.#gate.closeUpTo(this.#tickets);
      for (const { ticket, outbox } of this.#attempts.values()) {
        if (ticket !== undefined && ticket >= firstWaiting) outbox.end(NOT_STARTED);
      }
      this.#blocker = this.#describeBlocker();
    }

    // With one slot, a handler may block the thread without delaying another.
    if (this.#hello.totalSlots === 1) return;
    // The application's logger and this thread's console both need the blocked thread.
    const warning = `swim warn: The event loop is blocked by ${this.#blocker}. The worker takes no jobs until it runs again.\n`;
    if (this.#loop.isStalled) write(2, warning, () => undefined);
    else this.#log('warn', `The event loop runs again, after it was blocked by ${this.#blocker}.`);
  }

  #describeBlocker(): string {
    const running = [...this.#attempts.values()].filter(({ outbox }) => !outbox.hasEnded);
    const calling = running.find(({ ticket }) => ticket === this.#gate.calling);
    if (calling) return `the handler ${calling.tool} (${calling.workflowId})`;
    const tools = [...new Set(running.map(({ tool }) => tool).reverse())].slice(0, NAMED_HANDLERS_MAX);
    return tools.length === 0 ? 'the application' : `the application, or by a running handler such as ${tools.join(' or ')}`;
  }

  #start(token: string, assignment: Assignment | undefined): void {
    if (!assignment) return;
    const { tool, workflowId, leaseUntilUnixMs } = assignment;
    const outbox = new Outbox(token, (ready) => this.#queue?.add(ready));
    const attempt: HeldAttempt = { token, tool, workflowId, outbox, isStopped: false };
    this.#attempts = renew(this.#attempts, this.#tickets).set(token, attempt);
    const isExpired = leaseUntilUnixMs > 0 && leaseUntilUnixMs <= Date.now();
    if (this.#phase === 'cancelling' || isExpired || this.#loop.isStalled) {
      outbox.end(NOT_STARTED);
      return;
    }

    attempt.ticket = this.#tickets++;
    this.#post({ type: 'run', token, task: taskOf(assignment), ticket: attempt.ticket });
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
