using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Finds the signals that a backup has although it has their sender from an earlier moment. The restored sender sends such a signal again,
/// and would address the recipient's newest run, which doesn't know the signal's ID. So this class gives the sender a
/// <see cref="DeliveryRecord"/> that names the run with the signal. It also lists what remains doubtful. See docs/internals/backups.md.
/// </summary>
/// <param name="store">The restored cells.</param>
/// <param name="begunMs">When the backup began. The backup has the sender of any earlier signal from a later moment.</param>
internal sealed class MessageReconciler(CellStore store, long begunMs)
{
    // A handover copies a signal to the next run. Any run that has it leads the sender to the run that receives it.
    private readonly Dictionary<(WorkflowId Sender, string EventId), (string Name, WorkflowId Recipient)> _signals = [];
    private readonly Dictionary<WorkflowId, WorkflowId> _heirByRemovedRun = [];

    /// <summary>Notes the signals in a page that workflows have sent since the backup began.</summary>
    public void Collect(IEnumerable<Cell> cells)
    {
        // `C` is the signal's original timestamp, which may come from a clock that is behind.
        var since = HlcTimestamp.From(Math.Max(0, begunMs - HybridLogicalClock.HoldAheadMs), 0);
        foreach (var cell in cells.Where(cell => cell.Key.Kind == CellKind.Event && cell.Key.Subkey.C >= since.Value))
        {
            var signal = CellPayloads.Read(cell, EventValue.Read);
            if (signal.Sender != default) _signals.TryAdd((signal.Sender, signal.Id), (signal.Name, cell.Key.Workflow));
        }
    }

    /// <summary>Notes that a run's signals have moved to another run.</summary>
    public void OnRunRemoved(WorkflowId run, WorkflowId heir) => _heirByRemovedRun[run] = heir;

    /// <summary>Writes the delivery records, and returns the doubtful messages. Call this method after all pages are merged.</summary>
    public List<DoubtfulMessage> Reconcile(Action<CellKey, byte[]> write)
    {
        var doubtful = new List<DoubtfulMessage>();
        foreach (var ((sender, eventId), (name, storedIn)) in _signals.OrderBy(static entry => entry.Key.Sender)
            .ThenBy(static entry => entry.Key.EventId, StringComparer.Ordinal))
        {
            var recipient = _heirByRemovedRun.GetValueOrDefault(storedIn, storedIn);
            if (MessageCommands.StepKeyOf(eventId) is not { } step || RiskOf(sender, step, recipient) is not { } risk) continue;
            doubtful.Add(new DoubtfulMessage(name, eventId, sender, recipient, risk));
            if (risk != MessageRisk.RepeatedIfChanged) continue;

            // The record of any real term outranks this one.
            var key = new CellKey(sender, CellKind.Delivery, DeliveryRecord.KeyOf(step, default));
            write(key, new DeliveryRecord(DeliveryStage.Addressed, recipient).Encode());
        }

        return doubtful;
    }

    private MessageRisk? RiskOf(WorkflowId sender, ulong step, WorkflowId recipient)
    {
        store.ArchiveRecovery.WakeAt(store.Find(Buckets.BucketOf(sender.Place)), sender.Place);
        if (IsMissing(recipient)) return MessageRisk.Lost;
        if (IsMissing(sender)) return MessageRisk.Repeated;

        // A run stores a delivery record before it sends the signal, and finishes only after it has sent all of them.
        return store.Find(sender) is { IsOpen: true } run && DeliveryRecord.FindCell(run, step) is null
            ? MessageRisk.RepeatedIfChanged
            : null;
    }

    // A workflow that is archived or deleted doesn't count as missing.
    private bool IsMissing(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place)) is not { } bucket
        || (bucket.Find(id)?.Submission is null && bucket.Tombstones.Find(id) is null && !bucket.MustLoad(id.Place));
}
