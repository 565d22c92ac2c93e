import { AsyncLocalStorage } from 'node:async_hooks';

/** The job whose handler is running, for the calls that the handler makes. */
export const currentJob = new AsyncLocalStorage<{
  readonly workflowId: string;
  readonly namespace: string;
  readonly labels?: string | undefined;
}>();

/** The internal header in which a node passes a run's labels to its handlers. Work that is enqueued with it inherits them. */
export const LABELS_HEADER = 'swim-labels';
