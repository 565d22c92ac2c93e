// Converts what a handler has returned or thrown into its final message. Every size is limited here, because an oversized message would
// close the stream that all attempts share.
import { PermanentError, RetryableError, Snooze } from '../errors.js';
import { toDocument, toJson } from '../util/json.js';
import { messageOf, truncate } from '../util/text.js';
import { ChildWorkflow } from './child-workflow.js';
import type { Outcome } from './messages.js';

/** The length of the longest text that a node reads. */
export const TEXT_MAX = 8 << 10;
export const STOPPED: Outcome = { case: 'stopped', value: true };

/** The outcome of an attempt whose handler was never called. */
export const NOT_STARTED: Outcome = { ...STOPPED, notStarted: true };

const OUTPUT_BYTES_MAX = 2 << 20;

/** A result that can't be stored. The handler has had its effect, so it must not run again, even after a shutdown. */
class InvalidResult extends PermanentError {}

export function outcomeOfResult(result: unknown, tool: string): Outcome {
  let document: string | undefined;
  let json: string;
  try {
    if (result instanceof ChildWorkflow) {
      document = toDocument(result.document);
      json = result.input === undefined ? '' : toJson(result.input);
    } else if ((result as { constructor?: { name?: string } } | undefined)?.constructor?.name === 'ChildWorkflow') {
      throw new TypeError('Its ChildWorkflow comes from an older copy of swim-orchestrator. Upgrade that copy.');
    } else {
      json = toJson(result);
    }
  } catch (cause) {
    throw new InvalidResult(`The result of ${tool} is not valid JSON: ${messageOf(cause)}`, { code: 'INVALID_RESULT', cause });
  }

  const bytes = Buffer.byteLength(json) + Buffer.byteLength(document ?? '');
  if (bytes > OUTPUT_BYTES_MAX) {
    const message = `The result of ${tool} has ${bytes} bytes, but the limit is 2 MiB. Store it elsewhere, and return a reference.`;
    throw new InvalidResult(message, { code: 'RESULT_TOO_LARGE' });
  }
  return document === undefined ? { case: 'outputJson', value: json } : { case: 'workflow', value: { document, inputJson: json } };
}

/** The outcome of a handler that has returned after its signal was aborted. Its work may be incomplete, so only a compensation gets it. */
export function unfinished(success: Outcome, checkpointAdvanced: boolean): Outcome {
  return { ...STOPPED, unfinished: { outputJson: success.case === 'outputJson' ? success.value : '', checkpointAdvanced } };
}

/**
 * The signal decides whether an attempt was interrupted, not the error's type, because libraries react to an abort with their own errors.
 * An unexpected error during a shutdown is an interruption too, because the application may already have closed what the handler needs.
 */
export function outcomeOfError(thrown: unknown, { isStopped, isShuttingDown }: { isStopped: boolean; isShuttingDown: boolean }): Outcome {
  try {
    if (thrown instanceof Snooze) return failure('SNOOZED', thrown.message, { snooze: true, retryAfterMs: BigInt(thrown.delayMs) });
    const isDeliberate = thrown instanceof PermanentError || thrown instanceof RetryableError;
    const isInterrupted = isDeliberate ? isStopped && isShuttingDown : isStopped || isShuttingDown;
    if (isInterrupted && !(thrown instanceof InvalidResult)) return STOPPED;
    return failure(codeOf(thrown), messageOf(thrown), {
      permanent: thrown instanceof PermanentError,
      retryAfterMs: BigInt(thrown instanceof RetryableError ? thrown.retryAfterMs : 0),
    });
  } catch {
    return failure('TASK_FAILED', 'The handler threw a value whose properties cannot be read.', {});
  }
}

function failure(code: string, message: string, details: { permanent?: boolean; snooze?: boolean; retryAfterMs?: bigint }): Outcome {
  return { case: 'failure', value: { code: truncate(code, 64), message: truncate(message, TEXT_MAX), ...details } };
}

function codeOf(thrown: unknown): string {
  const { code, name } = Object(thrown) as { code?: unknown; name?: unknown };
  if (typeof code === 'string' && code !== '') return code;
  // A subclass of Error inherits the name 'Error' unless it sets its own.
  if (thrown instanceof Error && name === 'Error') return thrown.constructor.name || name;
  return typeof name === 'string' && name !== '' ? name : 'TASK_FAILED';
}
