using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The body of an entry in a workflow method's journal (the log from which its code is replayed) that records an operator's action: a
/// manual retry of the run, or a discarded signal.
/// </summary>
/// <param name="Generation">The generation of the run that the retry has opened.</param>
/// <param name="Steps">The calls that start again, each with the generation in which its child had finished.</param>
internal sealed record StoredRetry(int Generation, IReadOnlyList<(int Step, int Generation)> Steps)
{
    private static readonly WireForm<StoredRetry> Form = new WireForm<StoredRetry>(2, WriteFields, ReadFields)
        .Then(
            static retry => retry.Discarded.Count > 0,
            static (ref to, retry) => to.WritePairs(retry.Discarded, SignalId.Write),
            static (ref from, retry) => retry with { Discarded = from.ReadPairs(SignalId.Read) });

    /// <summary>The signals that an operator has discarded.</summary>
    public IReadOnlyList<(string Name, string Id)> Discarded { get; init; } = [];

    /// <summary>
    /// Reads an entry's retry. A malformed body, which no planner can have written, counts as an empty retry of generation 0.
    /// </summary>
    public static StoredRetry Of(WorkflowCells run, JournalEntry entry)
    {
        try
        {
            var reader = new MessagePackReader(run.BytesOf(JournalEntry.Of(run.Find(CellKind.JournalEntry, entry.Key)!).Body) ?? default);
            return Form.Read(ref reader);
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return new StoredRetry(0, []);
        }
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) => Form.Write(ref writer, this));

    private static StoredRetry ReadFields(ref MessagePackReader reader) =>
        new((int)reader.ReadCount(PhaseEntry.GenerationMax), reader.ReadPairs(static (ref pair) => (pair.ReadIndex(), pair.ReadIndex())));

    private static void WriteFields(ref MessagePackWriter writer, StoredRetry retry)
    {
        writer.Write(retry.Generation);
        writer.WritePairs(retry.Steps, static (ref to, step) =>
        {
            to.Write(step.Step);
            to.Write(step.Generation);
        });
    }
}
