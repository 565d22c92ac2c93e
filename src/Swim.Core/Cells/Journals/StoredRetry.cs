using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Journals;

/// <summary>The body of the entry with which a journal answers a retry by hand.</summary>
/// <param name="Generation">The generation of the run that the retry has opened.</param>
/// <param name="Steps">The calls that begin again, each with the generation in which its child had ended.</param>
internal sealed record StoredRetry(int Generation, IReadOnlyList<(int Step, int Generation)> Steps)
{
    private const int Fields = 2;

    /// <summary>One that no planner can have written answers no retry.</summary>
    public static StoredRetry Of(WorkflowCells run, JournalEntry entry)
    {
        try
        {
            var reader = new MessagePackReader(run.BytesOf(JournalEntry.Of(run.Find(CellKind.JournalEntry, entry.Key)!).Body) ?? default);
            return reader.ReadFields(
                Fields,
                static (ref from) => new StoredRetry(
                    (int)from.ReadCount(PhaseEntry.GenerationMax), from.ReadPairs(static (ref pair) => (pair.ReadIndex(), pair.ReadIndex()))));
        }
        catch (Exception fault) when (Malformed.Covers(fault))
        {
            return new StoredRetry(0, []);
        }
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(Generation);
        writer.WritePairs(Steps, static (ref to, step) =>
        {
            to.Write(step.Step);
            to.Write(step.Generation);
        });
    });
}
