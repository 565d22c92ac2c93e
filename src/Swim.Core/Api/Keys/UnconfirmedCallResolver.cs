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

    // The proposals that this turn's merges have deleted, under their spare IDs.
    private readonly List<SubmitCommand> _spares = [];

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

        var renewal = IsUnanswered(job, call, acknowledged) ? renewer.FindRenewal(call) : null;

        // The copy of a spare gets the original content hash, by which a repetition of the call is recognized.
        var content = job.OwningBucket!.Tombstones.Find(id.Spare) is null ? id.Content : id.Spare.Content;
        var answer = renewal is var (renewing, existing)
            ? existing ?? StoreCopy(job, renewing, content, DelayStartOf(options, acknowledged))
            : default;

        // Without this mark, the call could run again once the jobs that have answered it are deleted.
        var payload = CellPayloads.Write((ref writer) => writer.WriteId(answer.Content == content ? answer : default));
        writes.Write(new CellKey(id, CellKind.UnconfirmedCall, KeyedJobs.SettlementOf(options.Call)), payload);
        return true;
    }

    /// <summary>
    /// Saves the call of a proposal that a received tombstone is about to delete, if that call may have to run. Returns true if it has.
    /// <see cref="StoreSpares"/> must follow in the same turn.
    /// </summary>
    public bool TrySave(WorkflowCells job, TombstoneValue tombstone)
    {
        if (tombstone.Outcome != WorkflowState.Cancelled || job.Find(CellKind.UnconfirmedCall, default) is not { } record) return false;
        if (!job.IsComplete || job.Settlement is not null || !(job.AwaitsKey || job.HasUnsettledCall)) return false;
        var options = job.UnconfirmedCall! with { IsKeyGuarded = true };
        var call = HeldCallResolver.CallOf(job) with { Options = options with { DelayStartMs = DelayStartOf(options, record.Timestamp) } };

        // With the same creation time, the job that was cancelled is this very proposal.
        if (tombstone.Created == job.Created && !renewer.MayBeLaterCall(call, job.Id)) return false;
        if (!IsUnanswered(job, call, record.Timestamp)) return false;
        _spares.Add(keys.LateReplacements.WithArgumentsOf(job.Id, call) with { Id = job.Id.Spare, Options = call.Options });
        store.IsRecordIncomplete = true;
        return true;
    }

    /// <summary>Stores the saved proposals. Each loses to the deleted job, so its call is settled like any other.</summary>
    public void StoreSpares()
    {
        foreach (var spare in _spares)
        {
            if (store.Find(spare.Bucket) is not { } bucket || bucket.Tombstones.Find(spare.Id) is not null) continue;
            if (bucket.Find(spare.Id)?.IsComplete != true) writes.WriteDefinition(spare);
            if (bucket.Find(spare.Id)!.UnconfirmedCall?.Call >= spare.Options!.Call) continue;
            var payload = CellPayloads.Write((ref writer) => SubmissionOptions.Write(ref writer, spare.Options));
            writes.Write(new CellKey(spare.Id, CellKind.UnconfirmedCall, default), payload);
        }

        _spares.Clear();
    }

    // The record in a spare is younger than its call.
    private static long DelayStartOf(SubmissionOptions options, HlcTimestamp recorded) =>
        options.DelayStartMs > 0 ? options.DelayStartMs : recorded.PhysicalMs;

    private WorkflowId StoreCopy(WorkflowCells job, SubmitCommand renewal, ulong content, long delayStartMs)
    {
        var copy = keys.LateReplacements.WithArgumentsOf(job.Id, renewal) with
        {
            Id = renewal.Id with { Content = content },
            Options = renewal.Options! with { IsKeyGuarded = false, DelayStartMs = delayStartMs },
        };
        writes.WriteDefinition(copy);
        if (job.Phase == WorkflowPhase.Active) keyRules.Supersede(job, store.Find(copy.Id)!);
        keys.OnStored(copy, supersededBy: null);
        return copy.Id;
    }

    // Returns false if the job was given its key after the call and has run, or if a cancellation was meant for the call too.
    private bool IsUnanswered(WorkflowCells job, SubmitCommand call, HlcTimestamp acknowledged) =>
        !(job.HasStarted && job.OfKind(CellKind.KeyHeld).Any(choice => choice.Timestamp > acknowledged))
        && (job.Find(CellKind.Phase, default) is not { } stop || stop.Timestamp < acknowledged || renewer.Renews(call, job.Id));
}
