using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Api;

/// <summary>
/// Holds the commands that wait for progress in a workflow method's run, such as the method's reply to a request or the handover to a
/// successor run. Each command has a function that is polled whenever the run advances.
/// </summary>
internal sealed class ParkedCalls(ReplicaCall call, CellStore store)
{
    private readonly WaitsByWorkflow<Parked> _waits = new();

    public bool Has(WorkflowId run) => _waits.Of(run) is not null;

    /// <summary>
    /// Returns the reply of <paramref name="poll"/> if it has one now. Otherwise it returns null, polls again whenever the run advances,
    /// and sends <paramref name="timeoutReply"/> if the wait expires.
    /// </summary>
    public Reply? Park(Origin asker, WorkflowCells run, TimeSpan wait, Func<WorkflowCells, Reply?> poll, Reply timeoutReply)
    {
        if (poll(run) is { } reply) return reply;
        _waits.Add(run.Id, new Parked(asker, call.Now.After(wait), poll, timeoutReply) { Seen = ProgressOf(run) });
        return null;
    }

    /// <summary>Replies to the run's commands that now have a result, or have timed out.</summary>
    public void Review(WorkflowId id)
    {
        if (_waits.Of(id) is not { } waits || !call.MayTell(Buckets.BucketOf(id.Place))) return;
        var run = store.Find(id) is { Method: not null } found ? found : null;
        using var holding = store.InHand.Take(new Subject(run?.RootId ?? id));
        var progress = run is null ? default : ProgressOf(run);
        waits.RemoveAll(parked =>
        {
            var reply = run is null ? OwnerRefusals.NotOwner : parked.Seen == progress ? null : parked.Poll(run);
            parked.Seen = progress;
            if (call.Now.Ticks >= parked.Deadline) reply ??= parked.TimeoutReply;
            parked.Asker.Answer(call, reply);
            return reply is not null;
        });
        if (waits.Count == 0) _waits.Remove(id);
    }

    public void Tend()
    {
        if (_waits.Count == 0) return;
        foreach (var run in _waits.All()) Review(run);
    }

    // Commands are polled only when this value changes. Most changes of a run can't complete a command, and one run may have thousands.
    private static (ulong Entry, bool IsLinked, bool HasFinished) ProgressOf(WorkflowCells run) =>
        (run.Method!.Journal.Tail?.Id ?? 0, run.NextRun is not null, run.Method!.HasFinished);

    private sealed record Parked(Origin Asker, long Deadline, Func<WorkflowCells, Reply?> Poll, Reply TimeoutReply)
    {
        public (ulong Entry, bool IsLinked, bool HasFinished) Seen { get; set; }
    }
}
