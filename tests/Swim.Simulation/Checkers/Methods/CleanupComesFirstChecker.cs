using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Methods;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>
/// The cleanup steps and compensations of a stopped child begin before any call that its parent has made since the stop, unless the child
/// was called with background cleanup.
/// </summary>
internal sealed class CleanupComesFirstChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "CleanupComesFirst";

    protected override string? OfExecution(StepExecution execution, MadeDecision made)
    {
        if (Ledger.WasDeleted(made.Run) || !(execution.IsUndo || IsAwaitedCleanup(made))) return null;
        var earlier = Ledger.Executions.FindAll(other => other.At < execution.At);

        // Handlers run at least once, so a duplicate may begin at any time.
        if (earlier.Exists(other => other.Key == execution.Key)) return null;
        var violation = First(
            from child in CallsAround(execution)
            where child is { Name: MethodDocuments.Method or MethodDocuments.Flow, CleansUpInBackground: false }
            from other in earlier
            where CallsAround(other).Any(call => FollowsStop(call, child))
            select $"cleans up the stopped {child}, but comes after {other} which was called since the stop");
        if (violation is null || !execution.IsUndo) return violation;

        var isLate = earlier.Exists(step => !step.IsUndo && JsonNode.DeepEquals(step.Call, execution.Call) && WasGivenUp(step.Attempt));
        return isLate && Ledger.Cluster.Excuses.Use(Excuse.ResultOutlastedLease, made.Run) ? null : violation;
    }

    // True if the step was cancelled only after its lease had expired during a fault, or its executor had had an outage of a whole lease.
    // The evidence is coarse: it doesn't say which worker a fault hit, and a cut link to any other node counts as an outage.
    private bool WasGivenUp(SimAttempt attempt)
    {
        var evidence = Ledger.Cluster.Evidence;
        var end = evidence.Writes.Of(attempt.Id.Workflow)
            .FirstOrDefault(static write => write.Kind == CellKind.Status && write.Cell.Status.State.IsTerminal());
        if (end?.Cell.Status.State != TaskState.Cancelled || evidence.Writes.ClaimOf(attempt.Id) is not { } claim) return false;
        return (attempt.LeaseExpiredAt <= end.At && evidence.WasDisrupted(attempt.Id, end.At))
            || evidence.Disruptions.LongestOutage(claim.Executors[0], claim.At, end.At) >= WorkerTiming.Lease;
    }

    private static bool FollowsStop(MadeCall call, MadeCall child) => call.By.Run == child.By.Run && call.By.Chain
        .SkipWhile(made => made != child.By)
        .Any(made => made.Commands.Any(command => command.Kind == CommandKind.Cancel && command.Step == child.Step));

    // A forced cancellation abandons a cleanup step that is already on its way to a worker.
    private bool IsAwaitedCleanup(MadeDecision made) =>
        made.Request.Inputs.Any(static input => input.Kind == InputKind.Cancelled) && Ledger.Find(made.Run) is { MayBeForced: false };

    // The compensation of a whole child belongs to its caller.
    private IEnumerable<MadeCall> CallsAround(StepExecution execution)
    {
        if (execution.MadeBy is not { } made) yield break;
        var own = made.Calls.FirstOrDefault(call => call.HasPassed(execution.Call));
        if (own is not null && execution.Tool != MethodDocuments.Revoke) yield return own;
        for (var run = Ledger.Find(made.Run); run?.Parent is var (parent, call); run = parent) yield return call;
    }
}
