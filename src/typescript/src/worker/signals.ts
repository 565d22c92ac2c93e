// Stops all workers of the process on SIGTERM and SIGINT.
import { shared } from '../util/shared.js';

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;

// Lets the code that awaits a worker, and buffered output, finish before the process exits.
const EXIT_DELAY_MS = 250;

// With a listener each, two copies of the package would leave the exit to each other.
const { stoppers, listener } = shared('signals', () => ({ stoppers: new Set<() => Promise<void>>(), listener: onSignal }));

/** Calls `stop` when the process is asked to terminate. Returns a function that undoes this. */
export function stopOnSignals(stop: () => Promise<void>): () => void {
  // This listener goes first, so that it can still count a listener that the application has added with `once`.
  if (stoppers.size === 0) for (const signal of SIGNALS) process.prependListener(signal, listener);
  stoppers.add(stop);
  return () => {
    stoppers.delete(stop);
    if (stoppers.size === 0) for (const signal of SIGNALS) process.off(signal, listener);
  };
}

function onSignal(signal: NodeJS.Signals): void {
  // Any listener turns off the default action, which is to exit. If the application has none, it still relies on that action. Raising the
  // signal again is no alternative, because that would kill an application which is still cleaning up in a `once` listener.
  const mustExit = process.listenerCount(signal) <= 1 + countSignalExitListeners();
  void Promise.all([...stoppers].map((stop) => stop())).then(() => {
    if (mustExit) setTimeout(() => process.exit(), EXIT_DELAY_MS).unref();
  });
}

// Many libraries use signal-exit, which exits only if no other listener exists. Its versions 4 and 3 publish these counts for each other.
function countSignalExitListeners(): number {
  const emitters: unknown[] = [Reflect.get(globalThis, Symbol.for('signal-exit emitter')), Reflect.get(process, '__signal_exit_emitter__')];
  return emitters.reduce<number>((sum, emitter) => sum + ((emitter as { count?: number } | undefined)?.count ?? 0), 0);
}
