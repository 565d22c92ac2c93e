using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Parks a ready task that may not start. For each <see cref="HoldReason"/>, it releases what the task must not keep meanwhile, and puts
/// the task where it will be planned again. Parking stores nothing.
/// </summary>
internal sealed class TaskParker(
    TurnContext turn, CellStore store, ReadyTaskPipeline waiting, MajorityClaimCoordinator majority, LowMemoryGate lowMemory,
    LargePayloadLimiter largePayloads)
{
    private const long MinorityPollMs = 5_000;

    private static readonly TimeSpan MemoryRetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RivalPollPeriod = TimeSpan.FromMilliseconds(500);

    // When a job finishes, it wakes the jobs that wait for its key. This delay only matters if the job disappears without finishing.
    private static readonly TimeSpan PredecessorRetryDelay = TimeSpan.FromMinutes(1);

    /// <summary>Parks an attempt. Only the reasons <c>Breaker</c> and <c>Slot</c> need <paramref name="options"/>.</summary>
    public void Park(NextAttempt next, HoldReason reason, ResolvedTaskOptions? options = null)
    {
        var (cells, task, generation, number) = next;
        if (Assertions.Enabled) Assertions.Check(reason != HoldReason.None, "a task is parked for a reason");
        switch (reason)
        {
            case HoldReason.OwnerMemoryFull:
                majority.RemoveTask(cells.Id, task.Index);
                Defer(cells, task, MemoryRetryDelay);
                lowMemory.Enqueue(cells, task);
                break;
            case HoldReason.MethodBlocked:
                Defer(cells, task, MemoryRetryDelay);
                break;
            case HoldReason.KeyInUse:
                majority.RemoveTask(cells.Id, task.Index);
                Defer(cells, task, PredecessorRetryDelay);
                break;
            case HoldReason.WorkflowPaused:
                Withdraw(next.Ref);
                cells.Root!.Run!.Cache.Paused.Add(cells.Id);
                break;
            case HoldReason.PoolPaused:
                Withdraw(next.Ref);
                waiting.Paused.Hold(waiting.OptionsOf(cells, task), store.System.Pause.Pools.PauseOf(cells, task)!);
                break;

            // Resuming the cluster plans all workflows again, and `HeldDecisions` wakes the task of a check.
            case HoldReason.ClusterPaused or HoldReason.QuorumCheck:
                Withdraw(next.Ref);
                break;

            // All such tasks are planned again at the same moment, so that they keep their order when they ask for their limits.
            case HoldReason.Minority:
                majority.RemoveTask(cells.Id, task.Index);
                Defer(cells, task, TimeSpan.FromMilliseconds(MinorityPollMs - (turn.Now.WallMs % MinorityPollMs)));
                break;
            case HoldReason.MethodCancelling:
                Withdraw(next.Ref);
                TaskAdmission.FindCancellingMethod(cells)!.Method!.BlockedWorkflows.Add(cells.Id);
                break;
            case HoldReason.Term:
                Withdraw(next.Ref);
                cells.MethodRoot!.Method!.BlockedWorkflows.Add(cells.Id);
                break;
            case HoldReason.LargePayloads:
                Defer(cells, task, MemoryRetryDelay);
                largePayloads.Enqueue(next.Ref);
                break;

            // The task keeps its limits and its slot for the round trip, and its guard has it planned again.
            case HoldReason.Votes or HoldReason.Proposal:
                break;
            case HoldReason.VotersUnreachable:
                majority.RetryLater(cells.Id, task.Index, generation, number);
                break;
            case HoldReason.LeaseOutranked:
                Defer(cells, task, TimeSpan.Zero);
                break;
            case HoldReason.RivalProposal:
                Withdraw(next.Ref);
                waiting.Timers.Add(next.Ref, RivalPollPeriod);
                break;
            case HoldReason.CellsMissing:
                Defer(cells, task, ReplanQueue.RetryDelay);
                break;
            case HoldReason.Breaker:
                Withdraw(next.Ref);
                waiting.Breakers.Block(options!, number);
                break;

            // `LimitGate` has the task's request, and has the task planned again when the permits arrive.
            case HoldReason.Limit:
                waiting.Queue.Leave(next.Ref);
                break;
            case HoldReason.Slot:
                waiting.Queue.Enter(options!);
                break;
        }
    }

    /// <summary>Releases the task's limits, and plans the task again after the delay.</summary>
    public void Defer(WorkflowCells cells, TaskDefinition task, TimeSpan delay)
    {
        waiting.Leave(new TaskRef(cells.Id, task.Index));
        waiting.Timers.Add(new TaskRef(cells.Id, task.Index), delay, isCritical: task.Scheduling.Priority == Priority.Critical);
    }

    // Releases the task's limits and ends its vote, because other tasks may need those permits and that slot.
    private void Withdraw(TaskRef task)
    {
        majority.RemoveTask(task.Workflow, task.Task);
        waiting.Leave(task);
    }
}
