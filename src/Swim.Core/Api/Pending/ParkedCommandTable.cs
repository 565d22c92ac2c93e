using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Holds the commands that wait for progress in a workflow method's run, such as the method's reply to a request or the handover to a
/// successor run. Each command has a function that is polled whenever the run advances.
/// </summary>
internal sealed class ParkedCommandTable(TurnContext turn, CellStore store)
{
    private readonly WaitsByWorkflow<ParkedCommand> _waits = new();

    public bool Has(WorkflowId run) => _waits.Of(run) is not null;

    /// <summary>
    /// Returns the reply of <paramref name="poll"/> if it has one now. Otherwise it returns null, polls again whenever the run advances,
    /// and sends <paramref name="timeoutReply"/> if the wait expires.
    /// </summary>
    public Reply? Park(CommandOrigin caller, WorkflowCells run, TimeSpan wait, Func<WorkflowCells, Reply?> poll, Reply timeoutReply)
    {
        if (poll(run) is { } reply) return reply;
        _waits.Add(run.Id, new ParkedCommand(caller, turn.Now.After(wait), poll, timeoutReply) { LastProgress = ProgressOf(run) });
        return null;
    }

    /// <summary>Replies to the run's commands that now have a result, or have timed out.</summary>
    public void Reevaluate(WorkflowId id)
    {
        if (_waits.Of(id) is not { } waits || !turn.MayServeReads(Buckets.BucketOf(id.Place))) return;
        var run = store.Find(id) is { Method: not null } found && !turn.Placement.Withdrawn.Contains(turn.Self) ? found : null;
        using var subjectScope = store.CurrentWork.BeginScope(new Subject(run?.RootId ?? id));
        var progress = run is null ? default : ProgressOf(run);
        waits.RemoveAll(parked =>
        {
            var reply = run is null ? OwnerRejections.NotOwner : parked.LastProgress == progress ? null : parked.Poll(run);
            parked.LastProgress = progress;
            if (turn.Now.Ticks >= parked.Deadline) reply ??= parked.TimeoutReply;
            // A null reply isn't sent, and the command stays parked.
            parked.Caller.SendReply(turn, reply);
            return reply is not null;
        });
        if (waits.Count == 0) _waits.Remove(id);
    }

    public void OnTick()
    {
        if (_waits.Count == 0) return;
        foreach (var run in _waits.All()) Reevaluate(run);
    }

    // Commands are polled only when this value changes. Most changes of a run can't complete a command, and one run may have thousands.
    // `IsLinked` is true once the run has a successor, and `Settling` changes when the rollback of a request finishes.
    private static Progress ProgressOf(WorkflowCells run)
    {
        var journal = run.Method!.Journal;
        var settling = run.IsOpen && journal.Calls is { } calls ? calls.Touched.Count + calls.Compensating.Count : -1;
        return new Progress(journal.Tail?.Id ?? 0, run.NextRun is not null, run.Method!.HasFinished, settling);
    }

    private readonly record struct Progress(ulong Entry, bool IsLinked, bool HasFinished, int Settling);

    private sealed record ParkedCommand(CommandOrigin Caller, long Deadline, Func<WorkflowCells, Reply?> Poll, Reply TimeoutReply)
    {
        public Progress LastProgress { get; set; }
    }
}
