import {
  WorkflowActivity, WorkflowState, type Workflow, type WorkflowChain, type WorkflowSummary,
} from '../generated/swim/v1/workflows_pb.js';

/**
 * The state of a job or workflow.
 *
 * - `waiting`: it is paused, or waits for another job or a signal.
 * - `scheduled`: it waits for its initial delay or a snooze to end.
 * - `queued`: it is due, and waits for a free slot or a limit.
 * - `running`: an attempt is in progress, or it is being cancelled or rolled back.
 * - `retrying`: it waits for its retry delay to end.
 * - `succeeded`, `failed` and `cancelled`: it has finished. A job that another has replaced is `cancelled`.
 */
export type JobState = 'waiting' | 'scheduled' | 'queued' | 'running' | 'retrying' | 'succeeded' | 'failed' | 'cancelled';

/** A snapshot of a job or workflow. If a workflow method has continued as a new run, everything but `id` describes the newest run. */
export interface JobDetails {
  readonly id: string;

  /** The name of the handler or workflow. */
  readonly name: string;

  readonly state: JobState;

  /** The key, if it has one. */
  readonly key: string | undefined;

  readonly labels: Readonly<Record<string, string>>;

  /** The arguments for display, such as `userId: 7`. Long values are shortened, and sensitive values are masked. */
  readonly argumentSummary: string;

  readonly enqueuedAt: Date;

  /** When a scheduled or retrying job is due, or when a queued job became due. */
  readonly dueAt: Date | undefined;

  readonly finishedAt: Date | undefined;

  /** The error code of a failed or retrying job. */
  readonly errorCode: string | undefined;

  /** The error message of a failed or retrying job. In a list, a long message is shortened. */
  readonly errorMessage: string | undefined;

  /** The run that this describes, if a workflow method has continued as a new run. It is undefined in a list. */
  readonly chain: { readonly firstRunId: string; readonly runId: string; readonly runNumber: number } | undefined;
}

const STATES: Partial<Record<WorkflowState, JobState>> = {
  [WorkflowState.CANCELLING]: 'running',
  [WorkflowState.ROLLING_BACK]: 'running',
  [WorkflowState.SUCCEEDED]: 'succeeded',
  [WorkflowState.PARTIAL]: 'failed',
  [WorkflowState.FAILED]: 'failed',
  [WorkflowState.CANCELLED]: 'cancelled',
};

const ACTIVITIES: Partial<Record<WorkflowActivity, JobState>> = {
  [WorkflowActivity.RUNNING]: 'running',
  [WorkflowActivity.QUEUED]: 'queued',
  [WorkflowActivity.RETRYING]: 'retrying',
  [WorkflowActivity.SCHEDULED]: 'scheduled',
};

/** @internal */
export function stateOf({ state, activity }: Workflow | WorkflowSummary): JobState {
  return STATES[state] ?? ACTIVITIES[activity] ?? 'waiting';
}

/** @internal */
export function detailsOf(
  run: Workflow | WorkflowSummary, argumentSummary: string, error: { code: string; message: string } | undefined, chain?: WorkflowChain,
): JobDetails {
  return {
    id: run.workflowId,
    name: run.name,
    state: stateOf(run),
    key: run.key || undefined,
    labels: { ...run.labels },
    argumentSummary,
    enqueuedAt: new Date(Number(run.createdUnixMs)),
    dueAt: dateOf(run.dueUnixMs),
    finishedAt: dateOf(run.finishedUnixMs),
    errorCode: error?.code,
    errorMessage: error?.message,
    chain: chain && { firstRunId: chain.firstId, runId: run.workflowId, runNumber: Number(chain.runNumber) },
  };
}

/**
 * Converts a time of the API, in which 0 means none.
 * @internal
 */
export function dateOf(unixMs: bigint): Date | undefined {
  return unixMs > 0n ? new Date(Number(unixMs)) : undefined;
}
