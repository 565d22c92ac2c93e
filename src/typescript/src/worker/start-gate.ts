const NEXT = 0;
const CALLING = 1;
const NONE = -1n;

// How long a result waits for those of the attempts that are about to start.
const SERIES_WAIT_MS = 1;

/**
 * Decides in shared memory whether an attempt starts or is handed back, because a blocked thread can't answer a message. The stream's
 * thread numbers the attempts from 0, and the application's thread starts them in that order.
 */
export class StartGate {
  readonly cells: BigInt64Array<SharedArrayBuffer>;

  /** Pass the `cells` of the other thread's gate, or nothing to create a gate. */
  constructor(cells = new BigInt64Array(new SharedArrayBuffer(16)).fill(NONE, CALLING)) {
    this.cells = cells;
  }

  /** The ticket of the attempt that the application's thread is starting, and whose code hasn't yet returned or awaited anything. */
  get calling(): bigint {
    return Atomics.load(this.cells, CALLING);
  }

  /** The ticket of the attempt that starts next. */
  get next(): bigint {
    return Atomics.load(this.cells, NEXT);
  }

  /** Calls `start`, and returns true, unless the attempt has been handed back. */
  tryStart(ticket: bigint, start: () => void): boolean {
    if (Atomics.compareExchange(this.cells, NEXT, ticket, ticket + 1n) !== ticket) return false;
    Atomics.store(this.cells, CALLING, ticket);
    start();
    Atomics.store(this.cells, CALLING, NONE);
    return true;
  }

  /**
   * Blocks the stream's thread briefly while tickets below `end` have yet to start. The application's thread must post each result at once,
   * because the next handler may block it. If the stream's thread were waiting for events instead, each of those posts would wake it.
   */
  waitForSeries(end: bigint): void {
    const next = this.next;
    if (next < end) Atomics.wait(this.cells, NEXT, next, SERIES_WAIT_MS);
  }

  /** Ends the wait of the stream's thread. */
  endSeries(): void {
    Atomics.notify(this.cells, NEXT);
  }

  /** Keeps the tickets below `end` from starting, if they haven't yet. Returns the first of those, or `end` if there is none. */
  closeUpTo(end: bigint): bigint {
    return Atomics.exchange(this.cells, NEXT, end);
  }
}
