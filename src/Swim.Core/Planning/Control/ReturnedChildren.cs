using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning.Control;

/// <summary>Starts the workflow that a handler returned. From then on its task is like one with <c>run</c>.</summary>
internal sealed class ReturnedChildren(ReplicaState state, ChildStarts starts, TaskEnds ends)
{
    /// <summary>How deep recursion may go.</summary>
    public const int DepthMax = 100;

    /// <summary>False where it has to be reported again.</summary>
    public bool TryCommit(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        if (status is not null && (status.IsControl || status.State.IsTerminal())) return true;
        if (cells.Root is not { } root || state.Level.Value < TaskFlow.Level) return false;
        var (attempt, (canonical, input)) = (ended.Attempt, ReturnedWorkflow.Decode(ended.Outcome.Output));
        var body = WorkflowReader.FromCanonical(canonical.Span, state.Settings.Level).Definition;
        // One more than any attempt of the handler, so that no late word of those counts.
        var next = Math.Max(attempt.Attempt, status?.Attempt ?? 0) + 1;
        var scope = new ValueScope(cells, attempt.Task) { Generation = attempt.Generation, Attempt = next };
        var detail = TaskStatusDetail.Empty with { Executor = executor };
        var ran = new TaskStatus(attempt.Generation, default, attempt.Attempt, default, default, detail);
        state.WritePassed(cells.Id, attempt.Task, ran, "it returned a workflow");
        var failure = WhyNot(root, cells, body) is { } why
            ? new TaskFailure(ReturnedWorkflow.Invalid, $"The workflow that the handler returned {why}.", false)
            : starts.TryBegin(scope, body! with { Group = new TaskGroup(GroupKind.Run) }, new ChildInput(1, input), attempt.Generation);
        if (failure is not null) ends.Fail(cells.Id, attempt.Task, ran, failure.Code, failure.Message);
        return true;
    }

    // It may do what the submitted document may.
    private static string? WhyNot(WorkflowCells root, WorkflowCells parent, WorkflowDefinition? body)
    {
        if (body is not { Group: null }) return "cannot be read by this version";
        if (Reopener.DepthOf(parent) >= DepthMax) return $"would lie over {DepthMax} children deep: loop with 'until' or 'foreach'";
        if (body.Consistency > root.Definition!.Consistency) return "needs 'consistency: majority': set that in the submitted document";
        if (body.Secrets.Except(root.Definition.Secrets).FirstOrDefault() is { } secret)
            return $"names {secret}, which the submitted one does not";
        return GuardedTools.Of(body).FirstOrDefault(tool => root.Submitter?.Grants.MayUse(tool) == false) is { } missing
            ? $"uses {missing}, for which the submitter had no grant"
            : null;
    }
}
