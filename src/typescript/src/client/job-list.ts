import { WorkflowActivity, WorkflowState } from '../generated/swim/v1/workflows_pb.js';
import type { Failover } from '../transport/failover.js';
import { detailsOf, stateOf, type JobDetails, type JobState } from './job-details.js';
import type { JobQuery } from './options.js';
import { pagesOf } from './pages.js';

const FILTERS: Record<JobState, { states?: WorkflowState[]; activities?: WorkflowActivity[] }> = {
  waiting: { states: [WorkflowState.RUNNING], activities: [WorkflowActivity.WAITING] },
  scheduled: { states: [WorkflowState.RUNNING], activities: [WorkflowActivity.SCHEDULED] },
  queued: { states: [WorkflowState.RUNNING], activities: [WorkflowActivity.QUEUED] },
  retrying: { states: [WorkflowState.RUNNING], activities: [WorkflowActivity.RETRYING] },
  running: { activities: [WorkflowActivity.RUNNING] },
  succeeded: { states: [WorkflowState.SUCCEEDED] },
  failed: { states: [WorkflowState.FAILED, WorkflowState.PARTIAL] },
  cancelled: { states: [WorkflowState.CANCELLED] },
};

/** Lists the jobs and top-level workflows that match a query, newest first. */
export async function* listJobs(failover: Failover, query: JobQuery, namespace: string): AsyncGenerator<JobDetails, void> {
  const request = {
    ...(query.state && FILTERS[query.state]),
    namespace,
    namePrefix: query.namePrefix,
    key: query.key,
    search: query.search,
    error: query.error,
    labels: Object.entries(query.labels ?? {}).map(([name, value]) => `${name}=${value}`),
    sinceUnixMs: boundOf(query.enqueuedSince),
    untilUnixMs: boundOf(query.enqueuedBefore),
    finishedSinceUnixMs: boundOf(query.finishedSince),
    finishedUntilUnixMs: boundOf(query.finishedBefore),
    dueSinceUnixMs: boundOf(query.dueSince),
    dueUntilUnixMs: boundOf(query.dueBefore),
    pageSize: query.pageSize,
    details: true,
  };
  for await (const page of pagesOf(failover, (api, pageToken, call) => api.listWorkflows({ ...request, pageToken }, call), query.signal)) {
    for (const row of page.workflows) {
      yield detailsOf(row, row.details?.inputSummary ?? '', stateOf(row) === 'failed' ? row.details?.failure : row.details?.retry);
    }
  }
}

// In a request, 0 means that there is no bound.
function boundOf(time: Date | undefined): bigint | undefined {
  return time && BigInt(Math.max(1, time.getTime()));
}
