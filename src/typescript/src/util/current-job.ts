import { AsyncLocalStorage } from 'node:async_hooks';
import { SENSITIVE_HEADER } from './sensitive.js';
import { shared } from './shared.js';

/** What the calls of a handler need to know about its job. */
export interface CurrentJob {
  readonly workflowId: string;
  readonly namespace: string;

  /** The headers of the assignment, including the internal ones. */
  readonly headers: Readonly<Record<string, string>>;
  readonly traceparent: string;
  readonly tracestate: string;
}

/** Marks work that descends from a failure report, and so must not cause another. */
const FROM_REPORT_HEADER = 'swim-from-report';

// These always pass on.
const LINEAGE_HEADERS = ['swim-labels', FROM_REPORT_HEADER];

// The other two describe only their own job.
const INTERNAL_HEADERS = [...LINEAGE_HEADERS, 'swim-report-limit', SENSITIVE_HEADER];

const storage = shared('currentJob', () => new AsyncLocalStorage<{ job: CurrentJob | undefined }>());

/** Returns the job whose attempt is running. */
export function currentJob(): CurrentJob | undefined {
  return storage.getStore()?.job;
}

/** Makes the job current until the attempt has finished. A timer or server that outlives its handler must not keep that job's tenant. */
export async function withCurrentJob<T>(job: CurrentJob, attempt: () => Promise<T>): Promise<T> {
  const store: { job: CurrentJob | undefined } = { job };
  try {
    return await storage.run(store, attempt);
  } finally {
    store.job = undefined;
  }
}

/** Returns the headers that a handler can see. */
export function visibleHeaders(headers: CurrentJob['headers']): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !INTERNAL_HEADERS.includes(name)));
}

/** Returns the headers of new work: those of the running job, overridden by the caller's own, where `null` removes a header. */
export function inheritHeaders(own: Readonly<Record<string, string | null>> | undefined): Record<string, string> {
  const job = currentJob();
  if (!job && !own) return {};
  const inherited = job?.headers ?? {};
  const chosen = Object.entries({ ...visibleHeaders(inherited), ...own }).filter((entry): entry is [string, string] => entry[1] !== null);
  return Object.fromEntries([...chosen, ...Object.entries(inherited).filter(([name]) => LINEAGE_HEADERS.includes(name))]);
}
