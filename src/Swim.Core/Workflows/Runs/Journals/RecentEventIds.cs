using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Remembers the event IDs that a chain of runs has received most recently, so that a repeated signal is recognized after the workflow
/// method has continued as a new run. Each handover copies the IDs to the successor. Generated IDs are left out, because their sender
/// repeats a signal only at the run where it first tried.
/// </summary>
internal static class RecentEventIds
{
    /// <summary>The number of IDs that a run inherits at most.</summary>
    public const int CountMax = 10_000;

    /// <summary>Returns the earlier run that has received this signal, or null if none is remembered.</summary>
    public static WorkflowId? FindReceiver(WorkflowCells run, string name, string id)
    {
        if (!run.MayHave(CellKind.RecentEventIds)) return null;
        var hash = StableHash.Of(StableHash.Of(name), StableHash.Of(id));
        return Inherited(run, other => other == hash).Select(static received => (WorkflowId?)received.Run).FirstOrDefault();
    }

    /// <summary>Returns the payloads of the pages that the run's successor inherits. They list the newest IDs first.</summary>
    public static IEnumerable<byte[]> PagesForSuccessor(WorkflowCells run)
    {
        var inbox = run.Method!.Journal.Inbox;

        // An event's subkey consists of the hashes of its name and its ID, and its timestamp.
        var own = from cell in run.OfKind(CellKind.Event)
                  let key = cell.Key.Subkey
                  where inbox.HasReceived(key) && CellPayloads.Read(cell, EventValue.Read).HasCustomId
                  orderby key.C descending
                  select new ReceivedEventId(StableHash.Of(key.A, key.B), run.Id);
        return own.Concat(Inherited(run, static _ => true)).Take(CountMax).Chunk(EventIdPage.CountMax).Select(EventIdPage.Encode);
    }

    private static IEnumerable<ReceivedEventId> Inherited(WorkflowCells run, Predicate<ulong> matches) =>
        run.OfKind(CellKind.RecentEventIds).SelectMany(page =>
        {
            var reader = new MessagePackReader(page.Payload);
            return EventIdPage.Read(ref reader, matches);
        });
}
