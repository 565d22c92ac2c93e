using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// One entry of the journal from which a workflow method's run is replayed. Each entry links to its predecessor, and is stored as a cell (a
/// replicated value) of the run. The cell also has a body, which is a <see cref="StoredDecision"/> or a <c>StoredRetry</c>. The body is
/// empty in the entry with which a planner starts its term, the Paxos ballot under which it may append.
/// </summary>
/// <param name="Id">The entry's ID, which is also the ID of its decision.</param>
/// <param name="Rank">
/// The term in which the entry was written, and its position in the journal, starting at 1. Entries are compared in that order.
/// </param>
/// <param name="PreviousId">The ID of the previous entry, or 0.</param>
/// <param name="BodyBytes">The size of the body, or 0 if it is empty.</param>
internal sealed record JournalEntry(ulong Id, EntryRank Rank, ulong PreviousId, int BodyBytes)
{
    private const int Fields = 4;

    /// <summary>
    /// If the body is a <c>StoredRetry</c>, the number of the last entry that stays valid. Any decisions between that entry and this one
    /// are void. The value is null for all other entries.
    /// </summary>
    public int? RewindsTo { get; init; }

    public bool IsDecision => BodyBytes > 0 && RewindsTo is null;

    public int Number => Rank.Number;

    /// <summary>The subkey of the entry's cell: the entry's number in <c>A</c>, and its ID in <c>B</c>.</summary>
    public Subkey Key => new((ulong)Number, Id);

    public Subkey PreviousKey => new((ulong)Number - 1, PreviousId);

    public static (JournalEntry Entry, Blob Body) Of(Cell cell) => CellPayloads.Read(cell, (ref from) => Read(cell.Key.Subkey, ref from));

    public static (JournalEntry Entry, Blob Body) Read(Subkey key, ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();

        // The number and the ID aren't in the payload. They come from the subkey, as `A` and `B`.
        CellPayloads.Expect(fields >= Fields && key is { A: > 0 and < int.MaxValue, C: 0 });
        var rank = new EntryRank(Term.Read(ref reader), (int)key.A);
        var previousId = reader.ReadUInt64();
        var body = Blob.ReadWithoutCopy(ref reader);
        return (new JournalEntry(key.B, rank, previousId, body.Length) { RewindsTo = fields > Fields ? reader.ReadIndex() : null }, body);
    }

    /// <summary>
    /// Returns the ID of the child workflow that runs one of the decision's calls. The first half of the ID (<c>Place</c>) selects the
    /// run's bucket. Both halves are hashes, so every planner computes the same ID.
    /// </summary>
    public WorkflowId ChildOf(WorkflowId run, int task, int step) => new(Lineage.PlaceOf(run, task, step), StableHash.Of(Id, (ulong)step));

    /// <summary>
    /// Returns the ID of the new run that starts if this entry's decision is to continue as new. That run is in the same bucket.
    /// </summary>
    public WorkflowId SuccessorOf(WorkflowId run) =>
        new(Buckets.InSameBucket(run.Place, StableHash.Of(run.Place, run.Content, Id)), StableHash.Of(Id, run.Content));

    public byte[] Encode(Blob body) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(RewindsTo is null ? Fields : Fields + 1);
        Rank.Term.Write(ref writer);
        writer.Write(PreviousId);
        body.Write(ref writer);
        if (RewindsTo is { } number) writer.Write(number);
    });
}
