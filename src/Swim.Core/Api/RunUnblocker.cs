using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Carries out the manual retry of a workflow method's run that is blocked by a missing grant. The run gets only the tool that its error
/// names. Copying all of the caller's grants would expose them to anyone who can signal the run.
/// </summary>
internal sealed class RunUnblocker(TurnContext turn, RunWriter writes, WorkflowCells run)
{
    /// <summary>Returns the reply, or null if this isn't a retry of one whole run that a missing grant blocks.</summary>
    public Reply? TryUnblock(RetryCommand command)
    {
        if (command is not { IsBulk: false, NewKey: false, Task: "" } || run.MethodRoot is null || !run.IsOpen) return null;
        if (MissingGrantOf(run) is not { } tool) return ReferToBlockedChild();
        if (Validate(command, tool) is { } rejection) return rejection;
        var method = run.Method!;
        var reply = new Operated(default, [run.PathOf(method.Task.Index)], 1)
        {
            Warning = $"The retry lets this run use {tool}, for which its submitter has no grant.",
        };
        if (command.IsDryRun) return reply;
        var reason = $"granted {tool} to {run.Id}{(command.Reason.Length > 0 ? $": {command.Reason}" : "")}";
        writes.Write(
            new CellKey(run.RootId, CellKind.Intervention, Intervention.KeyOf(command)),
            new Intervention(HistoryKind.Retried, command.By?.Name ?? "", reason, reply.Count) { Grant = (run.Id, tool) }.Encode());
        new MethodStatusWriter(turn, writes).RetryNow(run, run.StatusOf(method.Task.Index)!);
        return reply with { Granted = tool };
    }

    private static string? MissingGrantOf(WorkflowCells cells) => cells.IsOpen ? MissingGrant.ToolOf(cells.Method?.BlockReason) : null;

    private static Refused Reject(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);

    // The caller must name the child, because several children can lack different grants.
    private Refused? ReferToBlockedChild() => run.Tree().FirstOrDefault(static cells => MissingGrantOf(cells) is not null) is { } child
        ? Reject("NOTHING_TO_RETRY", $"A child workflow lacks the grant {MissingGrantOf(child)}. To add it, run: swim retry {child.Id}")
        : null;

    private Refused? Validate(RetryCommand command, string tool)
    {
        if (!MethodGrants.CanDelegate(tool)) return Reject("PERMISSION_DENIED", MissingGrant.AdviceFor(tool, run.Id));
        return OperationHandler.CheckGrants(command.By, [tool]);
    }
}
