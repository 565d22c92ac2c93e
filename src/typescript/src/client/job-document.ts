// A schedule stores a document, so this file writes the one that a node writes for EnqueueJob. Keep it in step with JobDocument.cs.
import type { EnqueueJobRequest } from '../generated/swim/v1/workflows_pb.js';

const TASK_ID = 'swim-job';
const VALUE_ARGUMENT = 'swim-value';
const BACKOFF_MS = 2_000;
const MAX_BACKOFF_MS = 3_600_000;

/** Returns the document that runs a job. Its input must be the job's arguments, so that no value is read as a reference. */
export function jobDocument(job: EnqueueJobRequest): string {
  const names = Object.keys(JSON.parse(job.argumentsJson) as object);
  const isMethod = job.handler.startsWith('workflows:');
  const task = {
    id: TASK_ID,
    tool: job.handler,
    arguments: Object.fromEntries(names.map((name) => [name, referenceTo(name)])),
    priority: job.priority || undefined,
    ...(isMethod ? methodSettings(job) : handlerSettings(job)),
  };
  return JSON.stringify({
    name: job.handler,
    tasks: [task],
    output: `$OUTPUT[${TASK_ID}]`,
    consistency: job.consistency || undefined,
    timeout: isMethod && job.timeoutMs > 0n ? `${job.timeoutMs}ms` : undefined,
  });
}

function methodSettings({ attempts, backoffMs, maxBackoffMs }: EnqueueJobRequest): object {
  if (attempts === 0 && (backoffMs ?? maxBackoffMs) === undefined) return { replay: true };
  throw new TypeError("A workflow method is not retried as a whole. Remove the options 'attempts', 'backoff' and 'maxBackoff'.");
}

function handlerSettings({ attempts, backoffMs, maxBackoffMs, timeoutMs }: EnqueueJobRequest): object {
  // If only one of the two backoffs is set, the default of the other is adjusted so that they don't conflict.
  const backoff = Number(backoffMs ?? Math.min(BACKOFF_MS, Number(maxBackoffMs ?? BACKOFF_MS)));
  const maxBackoff = Number(maxBackoffMs ?? Math.max(MAX_BACKOFF_MS, backoff));
  return {
    retry: { max_attempts: attempts || undefined, backoff_ms: backoff, max_backoff_ms: maxBackoff },
    timeout_ms: Number(timeoutMs) || undefined,
    use_handler_settings: true,
  };
}

function referenceTo(name: string): string {
  if (name === VALUE_ARGUMENT || /^[A-Za-z]+$/.test(name)) return `$INPUT.${name}`;
  const quoted = name.replace(/[^\w\x80-\uffff]/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return `\${{ $INPUT['${quoted}'] }}`;
}
