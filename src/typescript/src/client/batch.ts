import { SwimError } from '../errors.js';
import {
  EnqueueJobRequestSchema, IfKeyExists, type BatchAnswer, type EnqueueJobRequest, type SubmitWorkflowResponse,
} from '../generated/swim/v1/workflows_pb.js';
import { retryDelay, type Failover } from '../transport/failover.js';
import { fromNodeError, isNodeSpecific } from '../transport/failure.js';
import { sleep } from '../util/waiting.js';
import { acceptOfferedId, REPLACEMENTS_MAX } from './call-ids.js';

const JOBS_MAX = 1_000;
const BYTES_MAX = 2 << 20;

// This covers a field's tag, and its length or its number.
const FIELD_BYTES = 12;

/** A job of a batch, with the latest response about it. */
export interface BatchEntry {
  readonly request: EnqueueJobRequest;
  outcome?: SubmitWorkflowResponse | SwimError | undefined;
}

/** Enqueues jobs in order, in as many calls as their number and size require, and sets the outcome of each. */
export async function sendBatch(failover: Failover, entries: readonly BatchEntry[], signal: AbortSignal | undefined): Promise<void> {
  // After a transient failure, later jobs with the same key aren't sent. Repeating the failed job would otherwise replace them.
  const blockedKeys = new Map<string, SwimError>();
  let retryMs = failover.timeoutMs;
  for (const candidates of split(entries)) {
    for (const entry of candidates) entry.outcome = blockedKeys.get(keyOf(entry));
    const part = candidates.filter(({ outcome }) => !outcome);
    try {
      // Once the retries of a part have used up the time limit, later parts get none.
      if (part.length > 0 && !await sendPart(failover, part, retryMs, signal)) retryMs = 0;
    } catch (error) {
      if (!(error instanceof SwimError)) throw error;
      // During an outage, each remaining call would only use up another timeout.
      for (const entry of isNodeSpecific(error) ? entries : part) entry.outcome ??= error;
      if (isNodeSpecific(error)) return;
    }
    for (const entry of part) {
      if (entry.outcome instanceof SwimError && entry.outcome.retryable) blockedKeys.set(keyOf(entry), entry.outcome);
    }
  }
}

// Returns false if a job still had a transient failure when the time was up.
async function sendPart(failover: Failover, part: BatchEntry[], retryMs: number, signal: AbortSignal | undefined): Promise<boolean> {
  const deadline = performance.now() + retryMs;
  let isInTime = true;
  for (let round = 1, pending = part; ; round++) {
    const jobs = pending.map(({ request }) => request);
    const { answers } = await failover.call((workflows, options) => workflows.enqueueJobs({ jobs }, options), signal);
    let delay = 0;
    pending = pending.filter((entry, index) => {
      const outcome = (entry.outcome = outcomeOf(answers[index]));
      if (!(outcome instanceof SwimError)) return false;
      const isOffered = acceptOfferedId(entry.request, outcome);
      if (isOffered && round <= REPLACEMENTS_MAX) return true;
      if (!isOffered && !(isNodeSpecific(outcome) && outcome.retryable)) return false;
      const ownDelay = retryDelay(round, outcome);
      if (performance.now() + ownDelay >= deadline) return (isInTime = false);
      delay = Math.max(delay, ownDelay);
      return true;
    });
    if (pending.length === 0) return isInTime;
    await sleep(delay, signal);
  }
}

/** Returns a job's response, or the error with which a call of its own would have failed. */
export function outcomeOf(answer: BatchAnswer | undefined): SubmitWorkflowResponse | SwimError {
  if (answer?.outcome.case === 'submitted') return answer.outcome.value;
  // eslint-disable-next-line @typescript-eslint/no-unsafe-enum-assignment -- Connect's codes are the gRPC status codes.
  if (answer?.outcome.case === 'error') return fromNodeError(answer.status, answer.outcome.value);
  return new SwimError('INTERNAL', 'The response of the node has no result for this job.', { retryable: true });
}

/** Returns an upper bound of a request's encoded size, which costs much less than encoding it. */
export function sizeOf(request: EnqueueJobRequest): number {
  let bytes = 0;
  for (const { localName } of EnqueueJobRequestSchema.fields) {
    const value = request[localName as keyof EnqueueJobRequest];
    if (!value) continue;
    if (typeof value !== 'object') bytes += FIELD_BYTES + (typeof value === 'string' ? Buffer.byteLength(value) : 0);
    else for (const [name, text] of Object.entries(value)) bytes += 2 * FIELD_BYTES + Buffer.byteLength(name + String(text));
  }
  return bytes;
}

// A key with a rule appears only once in a part, because retrying some jobs of the part would otherwise reorder the key's jobs.
function* split(entries: readonly BatchEntry[]): Generator<BatchEntry[]> {
  const keys = new Set<string>();
  let part: BatchEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    const size = sizeOf(entry.request);
    if (part.length === JOBS_MAX || (part.length > 0 && bytes + size > BYTES_MAX) || keys.has(keyOf(entry))) {
      yield part;
      [part, bytes] = [[], 0];
      keys.clear();
    }
    part.push(entry);
    bytes += size;
    if (entry.request.ifKeyExists > IfKeyExists.ONCE) keys.add(keyOf(entry));
  }
  if (part.length > 0) yield part;
}

function keyOf({ request: { namespace, key } }: BatchEntry): string {
  return `${namespace || 'default'}/${key}`;
}
