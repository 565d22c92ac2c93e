using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>Writes checkpoints for the tools that modify the data directory of a stopped node.</summary>
internal static class OfflineCheckpoint
{
    /// <summary>Synchronously writes a checkpoint with all changes in the store.</summary>
    public static void Write(CellStore store, CellLog log)
    {
        // A checkpoint must cover a later record than the previous checkpoint did, so an empty record is appended first.
        var outbox = new Outbox();
        store.RequestCheckpoint();
        store.Commit(outbox);

        // The outbox has exactly one item, which is the request to append that record.
        var record = (Persist)outbox.Items[0];
        var checkpointer = new Checkpointer(store);
        checkpointer.Begin(log.Append(record.Record.Span, record.Buckets));
        var step = CheckpointStep.Written;
        while (step == CheckpointStep.Written) step = log.Write(checkpointer.Next(log.Position));
        if (step == CheckpointStep.GivenUp) throw new DiskFullException("The disk has no room for a checkpoint with all of the history.");
    }
}
