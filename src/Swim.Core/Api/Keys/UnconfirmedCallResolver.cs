using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Runs a call that was acknowledged with an undecided proposal, if the key's job turns out to have been cancelled before that call. An
/// informed node would have renewed the key, so a copy of the proposal does that now. See docs/internals/jobs.md.
/// </summary>
internal sealed class UnconfirmedCallResolver(
    TurnContext turn, CellStore store, RunWriter writes, KeyRenewer renewer, JobKeyServer keys, JobKeyEnforcer keyRules,
    ArchiveLoader loads)
{
    // As for a new call, a damaged history file must not block the key.
    private readonly HashSet<WorkflowId> _withoutHistory = [];

    /// <inheritdoc cref="IKeyCallRules.TrySettleUnconfirmedCall"/>
    public bool TrySettle(WorkflowCells job, Action onLoaded)
    {
        if (job.Find(CellKind.UnconfirmedCall, default) is not { Timestamp: var acknowledged }) return true;
        if (turn.IsInMinorityOrDemoted || !job.IsComplete) return false;
        var (id, options) = (job.Id, job.UnconfirmedCall!);
        var call = HeldCallResolver.CallOf(job) with { Options = options };
        if (!_withoutHistory.Remove(id) && renewer.PlacesFor(call).Any(loads.MustLoad))
        {
            loads.TryLoad(renewer.PlacesFor(call), 0, isRead =>
            {
                if (!isRead) _withoutHistory.Add(id);
                onLoaded();
            });
            return false;
        }

        // Without this mark, the call could run again once the jobs that have answered it are deleted.
        writes.Write(new CellKey(id, CellKind.UnconfirmedCall, KeyedJobs.SettlementOf(options.Call)), CellPayloads.Empty);
        if (!IsUnanswered(job, call, acknowledged) || renewer.FindRenewal(call) is not { } renewal) return true;
        var copy = keys.LateReplacements.WithArgumentsOf(id, renewal) with
        {
            Options = renewal.Options! with { IsKeyGuarded = false, DelayStartMs = acknowledged.PhysicalMs },
        };
        writes.WriteDefinition(copy);
        if (job.Phase == WorkflowPhase.Active) keyRules.Supersede(job, store.Find(copy.Id)!);
        keys.OnStored(copy, supersededBy: null);
        return true;
    }

    // Returns false if the job was given its key after the call and has run, or if a cancellation was meant for the call too.
    private bool IsUnanswered(WorkflowCells job, SubmitCommand call, HlcTimestamp acknowledged) =>
        !(job.HasStarted && job.OfKind(CellKind.KeyHeld).Any(choice => choice.Timestamp > acknowledged))
        && (job.Find(CellKind.Phase, default) is not { } stop || stop.Timestamp < acknowledged || renewer.Renews(call, job.Id));
}
