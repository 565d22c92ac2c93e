import type { Outcome, OutgoingMessage, Update } from '../messages.js';

// A node keeps the last 64 KiB of an attempt's log.
const LOG_LENGTH_MAX = 80 << 10;
const ENTRY_OVERHEAD = 16;

// The minimum time between two sends of an attempt's progress, checkpoints and log entries.
const SEND_INTERVAL_MS = 20;

type LogEntry = Extract<Update, { case: 'log' }>;
type Latest = Exclude<Update, LogEntry>;

/** The result of an attempt that has succeeded. */
export interface Output {
  readonly token: string;
  readonly outputJson: string;
}

/**
 * Buffers the messages of one attempt. It keeps only the latest update of each kind and the end of the log, so a handler never waits and
 * memory is bounded. Updates and the outcome are kept after they are sent, because the next node needs them again.
 */
export class Outbox {
  readonly #token: string;
  readonly #onReady: (outbox: Outbox) => void;
  readonly #latest = new Map<Latest['case'], Latest>();
  readonly #unsent = new Set<Latest['case']>();
  readonly #log: LogEntry[] = [];
  #logLength = 0;
  #droppedEntries = 0;
  #extendedTo = 0;
  #outcome: Outcome | undefined;
  #isOutcomeSent = false;
  #nextSendAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(token: string, onReady: (outbox: Outbox) => void) {
    this.#token = token;
    this.#onReady = onReady;
  }

  get hasEnded(): boolean {
    return this.#outcome !== undefined;
  }

  update(update: Update): void {
    if (this.#outcome) return;
    if (update.case === 'log') {
      this.#log.push(update);
      for (this.#logLength += lengthOf(update); this.#logLength > LOG_LENGTH_MAX; this.#droppedEntries++) this.#takeLogEntry();
    } else {
      if (update.case === 'extendMs') this.#extendedTo = Math.max(this.#extendedTo, performance.now() + Number(update.value));
      this.#latest.set(update.case, update);
      this.#unsent.add(update.case);
    }
    this.#timer ??= setTimeout(() => { this.#flush(); }, Math.max(0, this.#nextSendAt - performance.now()));
  }

  end(outcome: Outcome): void {
    this.#outcome ??= outcome;
    this.#flush();
  }

  /** Queues the latest messages again for a new stream, whose node knows nothing about the attempt. */
  resend(): void {
    for (const kind of this.#latest.keys()) this.#unsent.add(kind);
    this.#isOutcomeSent = false;
    this.#flush();
  }

  /** Cancels the pending send of an attempt that the node has released. */
  discard(): void {
    clearTimeout(this.#timer);
  }

  /** Returns the next unsent message. The outcome is always the last. */
  take(): OutgoingMessage | undefined {
    const kind = this.#takeUpdate() ?? this.#takeLog() ?? this.#takeOutcome();
    const outcome = kind === this.#outcome ? this.#outcome : undefined;
    return kind && { token: this.#token, kind, unfinished: outcome?.unfinished, notStarted: outcome?.notStarted };
  }

  /** Like `take`, but only if the next message is a result. */
  takeOutput(): Output | undefined {
    const hasEarlier = this.#unsent.size > 0 || this.#log.length > 0 || this.#droppedEntries > 0;
    if (hasEarlier || this.#outcome?.case !== 'outputJson') return undefined;
    const outputJson = this.#outcome.value;
    return this.#takeOutcome() && { token: this.#token, outputJson };
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#nextSendAt = performance.now() + SEND_INTERVAL_MS;
    this.#onReady(this);
  }

  #takeUpdate(): Latest | undefined {
    const [kind] = this.#unsent;
    if (kind === undefined) return undefined;
    this.#unsent.delete(kind);
    if (kind !== 'extendMs') return this.#latest.get(kind);
    return { case: kind, value: BigInt(Math.ceil(Math.max(0, this.#extendedTo - performance.now()))) };
  }

  #takeLog(): LogEntry | undefined {
    if (this.#droppedEntries === 0) return this.#takeLogEntry();
    const text = `${this.#droppedEntries} entries were dropped.`;
    this.#droppedEntries = 0;
    return { case: 'log', value: { level: 'warn', text } };
  }

  #takeLogEntry(): LogEntry | undefined {
    const entry = this.#log.shift();
    if (entry) this.#logLength -= lengthOf(entry);
    return entry;
  }

  #takeOutcome(): Outcome | undefined {
    if (!this.#outcome || this.#isOutcomeSent) return undefined;
    this.#isOutcomeSent = true;
    return this.#outcome;
  }
}

function lengthOf({ value }: LogEntry): number {
  return ENTRY_OVERHEAD + (value.text?.length ?? 0);
}
