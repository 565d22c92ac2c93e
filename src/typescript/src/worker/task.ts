import type { Assignment } from '../generated/swim/v1/workers_pb.js';

/** The part of an assignment that the application's thread needs. */
export type Task = ReturnType<typeof taskOf>;

/** Copying this to another thread costs much less than copying the whole message. */
export function taskOf(assignment: Assignment) {
  const {
    tool, argumentsJson, namespace, workflowId, taskId, attempt, lastAttempt, idempotencyKey, fencingToken, checkpointJson, headers,
    traceparent, tracestate, decide,
  } = assignment;
  return {
    tool, argumentsJson, namespace, workflowId, taskId, attempt, lastAttempt, idempotencyKey, fencingToken, checkpointJson, headers,
    traceparent, tracestate, decide,
  };
}
