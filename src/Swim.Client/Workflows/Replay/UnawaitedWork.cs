using Swim.Client.Workflows.Escapes;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Finds work that a workflow method has neither awaited nor abandoned on purpose when it finishes. Such a run is blocked, because it would
/// otherwise finish without that work, or despite its failure.
/// </summary>
internal static class UnawaitedWork
{
    /// <summary>Returns the reason to block a run whose method has just finished, or null.</summary>
    /// <param name="run">The run.</param>
    /// <param name="stepsBeforeInput">The number of steps that had started before the input that let the method finish.</param>
    /// <param name="failures">The run's failed tasks.</param>
    public static BlockReason? Find(WorkflowInstance run, int stepsBeforeInput, UnobservedExceptionTracker failures)
    {
        // A failure or a cancellation is expected to abandon calls, except for cleanup calls. A message is delivered in any case.
        var hasReturned = run.Steps.Draft.End!.Kind == Kind.Return;
        var calls = run.Steps.OpenCalls.Where(call => hasReturned || call.Options!.Cleanup).OrderBy(static call => call.Order).ToList();
        if (calls.Find(call => call.Order > stepsBeforeInput) is { } neverStarted) return BlockReason.Unawaited(neverStarted);
        if (!hasReturned || run.Steps.Cancelled.IsCancellationRequested) return null;

        // An earlier call may have lost a race. `Task.WhenAny` leaves no trace on it if another task had already finished.
        if (calls.Find(static call => RuntimeInternals.WasNeverAwaited(call.Completion)) is { } ignored && !MayRace())
            return BlockReason.Unawaited(ignored);
        return failures.Unobserved.FirstOrDefault(failure => EndCommands.FailureOf(failure) is null || !MayRace()) is { } exception
            ? BlockReason.UnobservedFailure(exception, run.Scheduler.LastSeen)
            : null;

        bool MayRace()
        {
            var mayRace = false;
            run.Scheduler.RunOutside(() => mayRace = WorkflowCode.RacesTasks(run.Method.Source!.Owner.Type));
            return mayRace;
        }
    }
}
