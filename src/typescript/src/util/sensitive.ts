// Keeps sensitive values out of the application's log. The node masks everything that it stores, so this module recognizes no values.

/** The header that lists the sensitive members of a run. */
export const SENSITIVE_HEADER = 'swim-sensitive';

/** Without this entry in a handler's declaration, the node holds back progress messages and logs, which may quote a value of the result. */
export const UNMARKED_RESULT = 'swim-unmarked-result';

/** Returns the types and stack frames of an error and its causes. Messages are left out, because they can quote values. */
export function describeWithoutValues(thrown: unknown): string {
  return `The message is withheld because it may contain a sensitive value.\n${framesOf(thrown, 0)}`;
}

function framesOf(thrown: unknown, depth: number): string {
  try {
    if (!(thrown instanceof Error)) return `A thrown ${typeof thrown}`;
    // A stack starts with the message, whose lines can look like frames. If the message has changed, nothing tells where the frames begin.
    const { stack = '', message, cause } = thrown;
    const start = stack.indexOf(`: ${message}\n`);
    const lines = start < 0 ? [] : stack.slice(start + message.length + 3).split('\n');
    const text = [thrown.constructor.name, ...lines.filter((line) => line.startsWith('    at '))].join('\n');
    return cause === undefined || depth === 3 ? text : `${text}\nCaused by: ${framesOf(cause, depth + 1)}`;
  } catch {
    return 'The error cannot be read.';
  }
}
