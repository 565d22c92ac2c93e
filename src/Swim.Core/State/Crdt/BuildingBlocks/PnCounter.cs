using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// A counter CRDT that can be incremented and decremented (the PN-Counter of Shapiro et al. 2011, section 3.1.3). Swim uses it to count the
/// votes of <c>swim elect</c>. An instance is mutable and belongs to one replica, and a delta is also a counter.
/// </summary>
/// <remarks>
/// For each writer, the counter stores the total added and the total subtracted, and both only grow. The value is the difference of their
/// sums. A merge takes the maximum of each total, which is commutative, associative and idempotent. Two replicas must never share a writer
/// ID, because the maximum would lose updates.
/// </remarks>
internal sealed class PnCounter
{
    private const int FieldsPerWriter = 3;
    private readonly SortedDictionary<ulong, Totals> _totalsByWriter = [];

    /// <summary>
    /// The total added minus the total subtracted. The value is exact, because each writer's totals have 64 bits and the sum has 128.
    /// </summary>
    public Int128 Value
    {
        get
        {
            Int128 value = 0;
            foreach (var totals in _totalsByWriter.Values) value += (Int128)totals.Added - totals.Subtracted;
            return value;
        }
    }

    /// <summary>
    /// Adds <paramref name="amount"/>, which can be negative, on behalf of <paramref name="writerId"/>. Returns a delta that contains only
    /// that writer's new totals. If a total would exceed 64 bits, throws <see cref="OverflowException"/> and leaves the counter unchanged.
    /// </summary>
    public PnCounter Add(ulong writerId, long amount)
    {
        var delta = new PnCounter();
        if (amount == 0) return delta;
        var totals = _totalsByWriter.GetValueOrDefault(writerId);
        totals = amount > 0
            ? totals with { Added = checked(totals.Added + (ulong)amount) }
            : totals with { Subtracted = checked(totals.Subtracted + (ulong)-(Int128)amount) };
        delta._totalsByWriter[writerId] = _totalsByWriter[writerId] = totals;
        return delta;
    }

    /// <summary>Merges another replica's state or delta. Returns true if this counter changed.</summary>
    public bool Merge(PnCounter other)
    {
        var hasChanged = false;
        foreach (var (writerId, remote) in other._totalsByWriter)
        {
            var local = _totalsByWriter.GetValueOrDefault(writerId);
            var merged = new Totals(Math.Max(local.Added, remote.Added), Math.Max(local.Subtracted, remote.Subtracted));
            if (merged == local) continue;
            _totalsByWriter[writerId] = merged;
            hasChanged = true;
        }

        return hasChanged;
    }

    /// <summary>
    /// Returns true if every writer has the same totals in both counters, which is stricter than an equal <see cref="Value"/>.
    /// </summary>
    public bool SameAs(PnCounter other) => _totalsByWriter.SequenceEqual(other._totalsByWriter);

    /// <summary>Returns an independent copy.</summary>
    public PnCounter Clone()
    {
        var copy = new PnCounter();
        copy.Merge(this);
        return copy;
    }

    /// <summary>Writes the canonical form, <c>[writer, added, subtracted, …]</c>, sorted by writer.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(_totalsByWriter.Count * FieldsPerWriter);
        foreach (var (writerId, totals) in _totalsByWriter)
        {
            writer.Write(writerId);
            writer.Write(totals.Added);
            writer.Write(totals.Subtracted);
        }
    }

    /// <summary>
    /// Reads the form that <see cref="Write"/> writes. Throws <see cref="MessagePackSerializationException"/> for any other input.
    /// </summary>
    public static PnCounter Read(ref MessagePackReader reader)
    {
        var counter = new PnCounter();
        var fields = reader.ReadArrayHeader();
        if (fields % FieldsPerWriter != 0)
            throw new MessagePackSerializationException("A counter must be a list of writers with two totals each.");
        ulong? previousWriter = null;
        for (var remaining = fields / FieldsPerWriter; remaining > 0; remaining--)
        {
            var (writerId, totals) = (reader.ReadUInt64(), new Totals(reader.ReadUInt64(), reader.ReadUInt64()));
            if (writerId <= previousWriter || totals == default)
                throw new MessagePackSerializationException("The writers of a counter must ascend, and each must have counted something.");
            counter._totalsByWriter.Add(writerId, totals);
            previousWriter = writerId;
        }

        return counter;
    }

    private readonly record struct Totals(ulong Added, ulong Subtracted);
}
