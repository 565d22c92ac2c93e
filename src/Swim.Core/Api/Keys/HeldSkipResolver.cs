using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Settles a call that a minority has skipped for a held job (<see cref="HeldSkips"/>). If that job has yet to start, it answers the call.
/// Otherwise the call gets a copy of the job, which is held in turn, so <see cref="HeldCallResolver"/> applies the key's rule to it.
/// </summary>
internal sealed class HeldSkipResolver(
    TurnContext turn, CellStore store, RunWriter writes, JobKeyServer keys, ArchiveLoader loads, PlanningWorklist plans)
{
    // The copies of the jobs that this turn's merges have deleted.
    private readonly List<SubmitCommand> _saved = [];

    /// <inheritdoc cref="IKeyCallRules.TrySettleHeldSkip"/>
    public bool TrySettle(WorkflowCells job, Action onLoaded)
    {
        if (turn.IsInMinorityOrDemoted || !job.IsComplete) return false;
        if (job is not { IsOpen: true, Phase: WorkflowPhase.Active, HasStarted: false })
        {
            var copy = CopyOf(job);
            if (loads.MustLoad(copy.Id.Place))
            {
                loads.TryLoad([copy.Id.Place], 0, isRead =>
                {
                    if (isRead) onLoaded();
                });
                return false;
            }

            TryStore(copy);
        }

        var call = HeldSkips.Read(job, HeldSkips.Recorded);
        writes.Write(new CellKey(job.Id, CellKind.SkippedCall, HeldSkips.Settled), CellPayloads.Write(call.Write));
        return true;
    }

    /// <summary>
    /// Saves the skipped call of a job that a received tombstone is about to delete. Returns true if it has. <see cref="StoreSaved"/> must
    /// follow in the same turn.
    /// </summary>
    public bool TrySave(WorkflowCells job, TombstoneValue tombstone)
    {
        // With the same creation time, the deleted job is this very copy, so its planner has settled the call.
        if (!job.IsComplete || tombstone.Created == job.Created || !HeldSkips.IsUnsettled(job)) return false;
        _saved.Add(CopyOf(job));
        store.IsRecordIncomplete = true;
        return true;
    }

    public void StoreSaved()
    {
        foreach (var copy in _saved)
        {
            if (TryStore(copy)) plans.PlanNow(copy.Id);
        }

        _saved.Clear();
    }

    // The copy has the skipped call's place, so every node derives the same ID, and a repetition of the call finds it.
    private SubmitCommand CopyOf(WorkflowCells job)
    {
        var (original, call) = (HeldCallResolver.CallOf(job), HeldSkips.Read(job, HeldSkips.Recorded));
        var options = original.Options! with
        {
            Call = call,
            ChainStart = job.LatestRequest < call ? job.LatestRequest : default,
            DelayStartMs = job.Find(CellKind.SkippedCall, HeldSkips.Recorded)!.Timestamp.PhysicalMs,
            IsKeyGuarded = true,
        };
        return keys.LateReplacements.WithArgumentsOf(
            job.Id, original with { Id = options.AdjustId(job.Id with { Place = job.KeyPlace }), Options = options });
    }

    // The call may have a job already, if it has reached the majority too.
    private bool TryStore(SubmitCommand copy)
    {
        if (store.Find(copy.Bucket) is not { } bucket || bucket.HolderOf(copy.Id.Place, copy.Namespace, copy.Key) is not null)
            return false;
        writes.WriteDefinition(copy);
        keys.OnStored(copy, supersededBy: null);
        return true;
    }
}
