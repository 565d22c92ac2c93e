using System.Runtime.CompilerServices;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Escapes;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Finds work that a workflow method has neither awaited nor abandoned on purpose when it finishes. Such a run is blocked, because it would
/// otherwise finish without that work, or despite its failure.
/// </summary>
internal static class UnawaitedWork
{
    private static readonly ConditionalWeakTable<Handler, StrongBox<bool>> Racing = [];

    /// <summary>Returns the reason to block a run whose method has just finished, or null.</summary>
    /// <param name="run">The run.</param>
    /// <param name="stepsBeforeInput">The number of steps that had started before the input that let the method finish.</param>
    /// <param name="failures">The run's failed tasks.</param>
    public static BlockReason? Find(WorkflowInstance run, int stepsBeforeInput, UnobservedExceptionTracker failures)
    {
        // A failure or a cancellation is expected to abandon calls, except for cleanup calls. A message is delivered in any case.
        var hasReturned = run.Steps.Draft.End!.Kind == Kind.Return;
        var calls = run.Steps.OpenCalls.Where(call => hasReturned || call.Options!.Cleanup).OrderBy(static call => call.Order).ToList();
        var isSuccess = hasReturned && !run.Steps.Cancelled.IsCancellationRequested;

        // A call from an earlier input has had the chance to run, and counts only if nothing has ever awaited it.
        var forgotten =
            calls.Find(call => call.Order > stepsBeforeInput || (isSuccess && RuntimeInternals.WasNeverAwaited(call.Completion)));
        if (forgotten is not null && !MayHaveLostRace(run)) return BlockReason.Unawaited(forgotten);
        if (!isSuccess) return null;
        var exception = failures.Unobserved.FirstOrDefault(failure => EndCommands.FailureOf(failure) is null || !MayHaveLostRace(run));
        return exception is null ? null : BlockReason.UnobservedFailure(exception, run.Scheduler.LastSeen);
    }

    private static bool MayHaveLostRace(WorkflowInstance run)
    {
        var result = false;
        run.Scheduler.RunOutside(() => result = Racing.GetValue(
            run.Method, static handler => new(RaceFinder.OnlyRaces(handler.Method, handler.Source!.Owner.Type))).Value);
        return result;
    }
}
