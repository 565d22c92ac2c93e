import type { Assignment } from '../generated/swim/v1/workers_pb.js';
import { FROM_REPORT_HEADER } from '../util/current-job.js';

// An assignment doesn't say that it calls a failure handler, so it is recognized by its arguments, which a node sorts by name.
const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const REPORT = new RegExp(
  String.raw`^\{"attempts":\d+,"code":${STRING},"id":"[0-9a-f]{32}","key":${STRING},"message":${STRING},"name":${STRING}\}$`,
);

// A node limits each of these values, so a report is far shorter.
const REPORT_LENGTH_MAX = 128 << 10;

/** Marks the job of a failure handler. The work that it enqueues inherits the mark, so that .NET handlers don't cause further reports. */
export function markReport(task: Assignment): Assignment {
  const isReport = task.taskId === 'swim-job' && task.argumentsJson.length <= REPORT_LENGTH_MAX && REPORT.test(task.argumentsJson);
  return isReport ? { ...task, headers: { ...task.headers, [FROM_REPORT_HEADER]: '1' } } : task;
}
