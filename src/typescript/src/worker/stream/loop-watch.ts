const TICK_MS = 500;

// This is below the 5 seconds that a node waits for an attempt to stop. Counting ticks keeps a suspended process from seeming blocked.
const STALL_TICKS = 6;

/** Notices when the application's event loop has had no turn for 3 seconds, and when it has one again. */
export class LoopWatch {
  readonly #onChange: () => void;

  /** The ticks since the probe that is still unanswered, if there is one. */
  #ticks: number | undefined;

  /** `probe` asks the application's thread to report its next turn. */
  constructor(probe: () => void, onChange: () => void) {
    this.#onChange = onChange;
    setInterval(() => {
      if (this.#ticks === undefined) {
        this.#ticks = 0;
        probe();
      } else if (++this.#ticks === STALL_TICKS) {
        onChange();
      }
    }, TICK_MS);
  }

  get isStalled(): boolean {
    return (this.#ticks ?? 0) >= STALL_TICKS;
  }

  onTurn(): void {
    const wasStalled = this.isStalled;
    this.#ticks = undefined;
    if (wasStalled) this.#onChange();
  }
}
