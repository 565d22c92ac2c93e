import { JobFailedError, SwimError } from '../errors.js';
import { TaskState, WorkflowState, type Task, type Workflow } from '../generated/swim/v1/workflows_pb.js';
import { retryDelay, type Failover } from '../transport/failover.js';
import { hasCode, isTransient } from '../transport/failure.js';
import { parseJson } from '../util/json.js';
import { Semaphore } from '../util/semaphore.js';
import { sleep } from '../util/waiting.js';
import { firstTaskIn, laterRunOf, PAGE_SIZE } from './runs.js';

// A wait is short, so that it soon fails over from a node that has stopped responding.
const WAIT_MS = 5_000;

// Waits count toward the concurrent calls of a token. Beyond this number, they take turns, and each turn is shorter.
const WAITS_MAX = 128;
const SHARED_WAIT_MS = 250;

const MASKED = "The value has sensitive members, which the node has masked. Reading them needs the grant 'reveal', or the role submit.";

const UNSUCCESSFUL: Partial<Record<WorkflowState, JobFailedError['state']>> = {
  [WorkflowState.FAILED]: 'failed',
  [WorkflowState.PARTIAL]: 'partial',
  [WorkflowState.CANCELLED]: 'cancelled',
};

/** Waits for the results of jobs and workflows. */
export class Results {
  readonly #failover: Failover;
  readonly #warn: (warning: string) => void;
  readonly #waits = new Semaphore(WAITS_MAX);

  constructor(failover: Failover, warn: (warning: string) => void) {
    this.#failover = failover;
    this.#warn = warn;
  }

  async waitFor(id: string, namespace: string, signal: AbortSignal | undefined): Promise<unknown> {
    const deleted = new Set<string>();
    for (let runId = id, firstId = ''; ;) {
      let workflow;
      try {
        workflow = await this.#poll(runId, namespace, signal);
      } catch (error) {
        // A run in the middle of a chain can be deleted at any time. The first run is kept, and knows the newest.
        if (!hasCode(error, 'COLLECTED', 'NOT_FOUND') || firstId === '' || deleted.has(runId)) throw error;
        deleted.add(runId);
        runId = firstId;
        continue;
      }

      const state = UNSUCCESSFUL[workflow.state];
      const scope = { failover: this.#failover, namespace, signal };
      if (state) throw failureOf(workflow, state, await firstTaskIn(scope, workflow, TaskState.FAILED));

      // The response is about a later run if the workflow has continued as a new one.
      runId = workflow.workflowId || runId;
      if (workflow.chain?.followed) firstId = workflow.chain.firstId;
      if (workflow.state !== WorkflowState.SUCCEEDED) continue;
      if (!workflow.chain?.followed || workflow.chain.nextId === '') return outputOf(workflow);
      runId = laterRunOf(workflow);
    }
  }

  async #poll(workflowId: string, namespace: string, signal: AbortSignal | undefined): Promise<Workflow> {
    for (let failures = 1; ; failures++) {
      try {
        return await this.#waits.run(() => {
          const waitMs = this.#waits.hasQueue ? SHARED_WAIT_MS : WAIT_MS;
          const request = { workflowId, namespace, waitMs, followChain: true, pageSize: PAGE_SIZE };
          return this.#failover.poll((workflows, options) => workflows.getWorkflow(request, options), waitMs, signal);
        }, signal);
      } catch (error) {
        signal?.throwIfAborted();
        if (!(error instanceof SwimError) || !isTransient(error)) throw error;
        this.#warn(`A result can't be read at the moment, so the wait continues. ${error.message}`);
        await sleep(retryDelay(failures, error), signal);
      }
    }
  }
}

function outputOf({ workflowId, outputJson, outputError, masked }: Workflow): unknown {
  if (outputError !== '') throw new SwimError('NO_OUTPUT', `Workflow ${workflowId} has succeeded, but has no output. ${outputError}`);
  if (masked) throw new SwimError('VALUE_MASKED', MASKED);
  return outputJson === '' ? undefined : parseJson(outputJson);
}

function failureOf(workflow: Workflow, state: JobFailedError['state'], task: Task | undefined): JobFailedError {
  const { workflowId: id, name, rollback, supersededBy } = workflow;
  const { code, message: reason } = task?.error ?? {};
  const outcome = { failed: 'failed', partial: 'partially failed', cancelled: 'was cancelled' }[state];
  const subject = task?.id === 'swim-job' ? 'Its handler' : `Task '${task?.id ?? ''}'`;
  const cause = task ? ` ${subject} failed in attempt ${task.attempt} with ${code ?? 'no error code'}: ${reason ?? ''}` : '';
  const compensation = rollback && rollback.failed > 0 ? ` Its compensation failed too. Run 'swim explain ${id}'.` : '';
  const successor = supersededBy ? ` Workflow ${supersededBy} has replaced it.` : '';
  const message = `${name || 'Workflow'} (${id}) ${outcome}.${successor}${cause}${compensation}`;
  return new JobFailedError(message, { id, state, code, reason, taskId: task?.id });
}
