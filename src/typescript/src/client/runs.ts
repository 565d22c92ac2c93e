// Reads and retries single runs.
import { SwimError } from '../errors.js';
import { TaskState, type Task, type Workflow } from '../generated/swim/v1/workflows_pb.js';
import type { Failover } from '../transport/failover.js';
import { hasCode, unlessMissing } from '../transport/failure.js';
import { newKey } from './call-ids.js';
import { detailsOf, stateOf, type JobDetails, type JobState } from './job-details.js';

/** The number of tasks that are read with a run. */
export const PAGE_SIZE = 100;

const CHAIN_READS_MAX = 100;
const TASKS_WITH_ERRORS: Partial<Record<JobState, TaskState>> = { failed: TaskState.FAILED, retrying: TaskState.RETRY_WAIT };

/** Where a call looks for its run, and what stops the call. */
export interface Scope {
  readonly failover: Failover;
  readonly namespace: string;
  readonly signal: AbortSignal | undefined;
}

/** Returns null if the ID is malformed or unknown, or the run was deleted. */
export async function getDetails(scope: Scope, id: string): Promise<JobDetails | null> {
  if (!/^[0-9a-f]{32}$/i.test(id)) return null;
  const run = await unlessMissing(read(scope, id));
  if (!run) return null;
  const state = TASKS_WITH_ERRORS[stateOf(run)];
  const task = state === undefined ? undefined : await firstTaskIn(scope, run, state);
  return { ...detailsOf(run, run.inputSummary, task?.error, run.chain), id: id.toLowerCase() };
}

/** Returns false if the run is unfinished, has succeeded or is outdated. */
export async function retry(scope: Scope, id: string): Promise<boolean> {
  // A node would also retry the failed branch of a workflow that is still running.
  const run = await newestRun(scope, id);
  if (!['succeeded', 'failed', 'cancelled'].includes(stateOf(run))) return false;
  const request = { namespace: scope.namespace, workflowId: run.workflowId, bulk: true, requestId: newKey() };
  try {
    await scope.failover.call((api, call) => api.retryWorkflow(request, call), scope.signal);
    return true;
  } catch (error) {
    if (hasCode(error, 'NOTHING_TO_RETRY', 'OUTDATED')) return false;
    throw error;
  }
}

/** Of a run's tasks in a state, returns the one that has finished first. It reads the further pages of tasks. */
export async function firstTaskIn({ failover, namespace, signal }: Scope, run: Workflow, state: TaskState): Promise<Task | undefined> {
  let first: Task | undefined;
  for (let page = run; ;) {
    for (const task of page.tasks) {
      if (task.state === state && (!first || task.finishedUnixMs < first.finishedUnixMs)) first = task;
    }
    if (page.nextPageToken === '') return first;
    const request = { workflowId: run.workflowId, namespace, pageSize: 10_000, pageToken: page.nextPageToken };
    page = await failover.call((api, call) => api.getWorkflow(request, call), signal);
  }
}

/** Returns the latest run of its chain that a run knows of, or an empty string if the run hasn't continued. */
export function laterRunOf({ workflowId, chain }: Workflow): string {
  if (!chain?.nextId) return '';
  return chain.newestId === '' || chain.newestId === workflowId ? chain.nextId : chain.newestId;
}

// A node doesn't follow a chain that an earlier release has stored. Only its first run always knows the newest.
async function newestRun(scope: Scope, id: string): Promise<Workflow> {
  let run = await read(scope, id);
  if (run.chain?.nextId && run.chain.runNumber > 1n) run = await read(scope, run.chain.firstId);
  for (let reads = 0; laterRunOf(run) !== ''; reads++) {
    if (reads === CHAIN_READS_MAX) throw new SwimError('BUSY', `Workflow ${id} keeps continuing. Try again.`, { retryable: true });
    run = await read(scope, laterRunOf(run));
  }
  return run;
}

function read({ failover, namespace, signal }: Scope, workflowId: string): Promise<Workflow> {
  return failover.call((api, call) => api.getWorkflow({ workflowId, namespace, followChain: true, pageSize: PAGE_SIZE }, call), signal);
}
