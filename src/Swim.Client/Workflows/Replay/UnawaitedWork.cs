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
    private static readonly ConditionalWeakTable<Handler, StrongBox<TaskUses>> UsesByMethod = [];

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
        if (calls.Find(IsForgotten) is { } forgotten) return BlockReason.Unawaited(forgotten);
        var missed = isSuccess ? failures.Unobserved.FirstOrDefault(IsMissed) : null;
        return missed is null ? null : BlockReason.UnobservedFailure(missed.Exception, run.Scheduler.LastSeen);

        // A call from an earlier input has had the chance to run. If a branch is still awaiting it, that branch may have lost a race.
        bool IsForgotten(Step call) =>
            call.Order > stepsBeforeInput || (isSuccess && RuntimeInternals.WasNeverAwaited(call.Completion))
                ? !OnlyRaces()
                : isSuccess && RuntimeInternals.HasContinuations(call.Completion)
                    && !Uses(run, TaskUses.Race | TaskUses.StatusCheck | TaskUses.Unknown);

        bool IsMissed(TaskFault fault) => fault.HasWonRace
            ? !Uses(run, TaskUses.StatusCheck | TaskUses.Unknown)
            : EndCommands.FailureOf(fault.Exception) is null || !OnlyRaces();

        bool OnlyRaces() => Uses(run, TaskUses.Race | TaskUses.StatusCheck) && !Uses(run, TaskUses.Discard);
    }

    private static bool Uses(WorkflowInstance run, TaskUses any)
    {
        var uses = TaskUses.None;
        run.Scheduler.RunOutside(() => uses = UsesByMethod.GetValue(
            run.Method, static handler => new(RaceFinder.UsesOf(handler.Method, handler.Source!.Owner.Type))).Value);
        return (uses & any) != TaskUses.None;
    }
}
