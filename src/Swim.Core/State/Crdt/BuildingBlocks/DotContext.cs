using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A causal context: the set of writes, identified by their dots, that a replica of a bucket has seen. Repair compares contexts to find the
/// writes that a replica is missing. A context is mutable, and belongs to one bucket.
/// </summary>
/// <remarks>
/// The set has two parts (Almeida et al. 2018, section 7.2). A version vector holds, for each writer, the sequence number up to which all
/// writes have been seen. The dot cloud holds single writes that arrived after a gap, and they move into the vector when the gap closes.
/// <para>Merging is set union, except that the cloud holds at most <see cref="CloudMax"/> dots. A write that doesn't fit counts as unseen
/// until its gap closes. That is always safe, because an unseen write is merely sent again.</para>
/// </remarks>
internal sealed class DotContext
{
    /// <summary>The maximum number of writes beyond gaps. That many take about 300 KiB when serialized.</summary>
    public const int CloudMax = 16_384;

    /// <summary>
    /// The maximum number of writers in a context, which take about 20 KiB when serialized. A node doesn't start writing to a bucket that
    /// already has 64 writers. Each side of a partition can reach that number independently, so this limit allows for 16 sides.
    /// </summary>
    public const int WritersMax = 1_024;

    /// <summary>
    /// The maximum number of writers that <see cref="Read"/> accepts. At <see cref="WritersMax"/>, a context stops adding remote writers,
    /// but still adds the node's own next writer ID. This limit is higher so that a node can always read what it has written.
    /// </summary>
    public const int WritersReadMax = 16 * WritersMax;

    /// <summary>The highest sequence number. No writer comes close to it, and the sum of two such numbers doesn't overflow.</summary>
    public const ulong SeqMax = ulong.MaxValue / 2;

    private readonly SortedList<ulong, ulong> _vector = [];
    private readonly SortedSet<Dot> _cloud = [];

    /// <summary>
    /// For each writer, the sequence number up to which all of its writes have been seen. The entries are sorted by writer.
    /// </summary>
    public IReadOnlyDictionary<ulong, ulong> Vector => _vector;

    /// <summary>The writes that have been seen beyond a gap, in ascending order.</summary>
    public IReadOnlyCollection<Dot> Cloud => _cloud;

    /// <summary>All writers of which any write has been seen. The sequence can contain duplicates.</summary>
    public IEnumerable<ulong> Writers => _vector.Keys.Concat(_cloud.Select(static dot => dot.Writer));

    /// <summary>The number of writers in <see cref="Vector"/>. It excludes writers that appear only in <see cref="Cloud"/>.</summary>
    public int WriterCount => _vector.Count;

    /// <summary>A counter that increases whenever the set may have changed.</summary>
    internal long Version { get; private set; }

    /// <summary>True if no write has been seen.</summary>
    public bool IsEmpty => _vector.Count == 0 && _cloud.Count == 0;

    /// <summary>Returns the sequence number up to which all writes of <paramref name="writerId"/> have been seen, or 0.</summary>
    public ulong SeenUpTo(ulong writerId) => _vector.TryGetValue(writerId, out var seen) ? seen : 0;

    /// <summary>Returns the highest sequence number seen of <paramref name="writerId"/>, even if it is beyond a gap, or 0.</summary>
    public ulong Highest(ulong writerId)
    {
        var highest = SeenUpTo(writerId);
        if (_cloud.Count == 0) return highest;
        foreach (var dot in _cloud.GetViewBetween(new Dot(writerId, 0), new Dot(writerId, ulong.MaxValue)))
            highest = Math.Max(highest, dot.Seq);
        return highest;
    }

    /// <summary>Returns true if <paramref name="dot"/> has been seen.</summary>
    public bool Contains(Dot dot) => dot.Seq <= SeenUpTo(dot.Writer) || _cloud.Contains(dot);

    /// <summary>
    /// Returns up to <paramref name="countMax"/> consecutive seen writes that end with <paramref name="last"/>. The range is empty unless
    /// that write is beyond a gap.
    /// </summary>
    internal WriteRange RangeBeyondGap(Dot last, int countMax)
    {
        var count = 0UL;
        while (count < (ulong)countMax && _cloud.Contains(last with { Seq = last.Seq - count })) count++;
        return count == 0 ? default : new WriteRange(last.Seq - count + 1, last.Seq);
    }

    /// <summary>Allocates the next dot of the local writer <paramref name="writerId"/>, and marks it as seen.</summary>
    public Dot Next(ulong writerId)
    {
        Invariant.Holds(Highest(writerId) == SeenUpTo(writerId), "a writer's own writes have no gap");
        var dot = new Dot(writerId, SeenUpTo(writerId) + 1);
        _vector[writerId] = dot.Seq;
        Version++;
        return dot;
    }

    /// <summary>Empties the context, so that no write counts as seen.</summary>
    public void Clear()
    {
        _vector.Clear();
        _cloud.Clear();
        Version++;
    }

    /// <summary>
    /// Removes a writer, unless a write of it later than <paramref name="upTo"/> has been seen. Its writes then count as unseen, which is
    /// always safe. Returns true if the context changed.
    /// </summary>
    public bool Retire(ulong writerId, ulong upTo)
    {
        if (Highest(writerId) > upTo) return false;
        Version++;
        return (_cloud.RemoveWhere(dot => dot.Writer == writerId) > 0) | _vector.Remove(writerId);
    }

    /// <summary>Returns a copy without the writes of these writers.</summary>
    public DotContext Without(IEnumerable<ulong> writerIds)
    {
        var copy = Clone();
        foreach (var writerId in writerIds) copy.Retire(writerId, SeqMax);
        return copy;
    }

    /// <summary>Marks one write as seen.</summary>
    public void Add(Dot dot) => AddRange(dot.Writer, dot.Seq, dot.Seq);

    /// <summary>
    /// Marks the writes of <paramref name="writerId"/> with the numbers <paramref name="from"/> through <paramref name="to"/> as seen.
    /// Returns true if the context changed.
    /// </summary>
    /// <remarks>
    /// The range is ignored if it is beyond a gap and doesn't fit within <see cref="CloudMax"/>, if it would add a writer beyond
    /// <see cref="WritersMax"/>, or if it exceeds <see cref="SeqMax"/>.
    /// </remarks>
    public bool AddRange(ulong writerId, ulong from, ulong to)
    {
        var seen = SeenUpTo(writerId);
        if (to < from || to <= seen || to > SeqMax || (seen == 0 && _vector.Count >= WritersMax)) return false;
        Version++;
        var hasChanged = true;
        if (from <= seen + 1) _vector[writerId] = to;
        else hasChanged = to - from < (ulong)(CloudMax - _cloud.Count) && AddBeyondGap(writerId, from, to);
        if (_cloud.Count > 0) Compact(writerId);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !_cloud.Contains(new Dot(writerId, SeenUpTo(writerId) + 1)),
                "a write moves from the cloud to the vector when its gap closes");
        }

        return hasChanged;
    }

    /// <summary>Adds all writes that <paramref name="other"/> has seen. Returns true if the context changed.</summary>
    public bool Merge(DotContext other)
    {
        var hasChanged = false;
        foreach (var (writerId, seq) in other._vector) hasChanged |= AddRange(writerId, 1, seq);
        foreach (var dot in other._cloud) hasChanged |= AddRange(dot.Writer, dot.Seq, dot.Seq);
        return hasChanged;
    }

    /// <summary>Returns true if this context contains every write that <paramref name="other"/> contains.</summary>
    public bool Covers(DotContext other) =>
        other._vector.All(entry => SeenUpTo(entry.Key) >= entry.Value) && other._cloud.All(Contains);

    /// <summary>Returns true if both contexts contain the same writes.</summary>
    public bool SameAs(DotContext other) => _vector.SequenceEqual(other._vector) && _cloud.SetEquals(other._cloud);

    /// <summary>Returns an independent copy.</summary>
    public DotContext Clone()
    {
        var copy = CloneWithoutCloud();
        copy._cloud.UnionWith(_cloud);
        return copy;
    }

    /// <summary>Returns a copy without the writes beyond gaps.</summary>
    internal DotContext CloneWithoutCloud()
    {
        var copy = new DotContext();
        foreach (var (writerId, seq) in _vector) copy._vector.Add(writerId, seq);
        return copy;
    }

    /// <summary>
    /// Writes the canonical form, <c>[[writer, seq, …], [writer, seq, …]]</c>: first the vector and then the cloud, both in ascending
    /// order.
    /// </summary>
    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.WriteArrayHeader(_vector.Count * 2);
        foreach (var (writerId, seq) in _vector) { writer.Write(writerId); writer.Write(seq); }
        writer.WriteArrayHeader(_cloud.Count * 2);
        foreach (var dot in _cloud) { writer.Write(dot.Writer); writer.Write(dot.Seq); }
    }

    /// <summary>
    /// Reads the form that <see cref="Write"/> writes. Throws <see cref="MessagePackSerializationException"/> for any other input.
    /// </summary>
    public static DotContext Read(ref MessagePackReader reader)
    {
        var context = new DotContext();
        if (reader.ReadArrayHeader() != 2) throw new MessagePackSerializationException("A context has two parts.");
        ulong? previousWriter = null;
        var writers = ReadPairCount(ref reader);
        if (writers > WritersReadMax) throw new MessagePackSerializationException("A context has too many writers.");
        for (; writers > 0; writers--) previousWriter = context.ReadVectorEntry(ref reader, previousWriter);
        var dots = ReadPairCount(ref reader);
        if (dots > CloudMax) throw new MessagePackSerializationException("A context has too many writes beyond gaps.");
        for (var previous = default(Dot); dots > 0; dots--) context._cloud.Add(previous = context.ReadCloudDot(ref reader, previous));
        return context;
    }

    private bool AddBeyondGap(ulong writerId, ulong from, ulong to)
    {
        var countBefore = _cloud.Count;
        for (var seq = from; seq <= to; seq++) _cloud.Add(new Dot(writerId, seq));
        return _cloud.Count > countBefore;
    }

    private ulong ReadVectorEntry(ref MessagePackReader reader, ulong? previousWriter)
    {
        var (writerId, seq) = (reader.ReadUInt64(), reader.ReadUInt64());
        if (writerId <= previousWriter || seq is 0 or > SeqMax)
            throw new MessagePackSerializationException("The writers of a context must ascend, and their numbers must be in range.");
        _vector.Add(writerId, seq);
        return writerId;
    }

    private Dot ReadCloudDot(ref MessagePackReader reader, Dot previous)
    {
        var dot = new Dot(reader.ReadUInt64(), reader.ReadUInt64());
        return dot > previous && dot.Seq <= SeqMax && dot.Seq > SeenUpTo(dot.Writer) + 1
            ? dot
            : throw new MessagePackSerializationException("The writes beyond gaps must ascend and lie beyond a gap.");
    }

    private static int ReadPairCount(ref MessagePackReader reader)
    {
        var length = reader.ReadArrayHeader();
        if (length % 2 != 0) throw new MessagePackSerializationException("A part of a context must be a list of pairs.");
        return length / 2;
    }

    // Moves the writer's dots from the cloud into the vector, as far as no gap precedes them.
    private void Compact(ulong writerId)
    {
        var seen = SeenUpTo(writerId);
        while (_cloud.Count > 0)
        {
            var next = _cloud.GetViewBetween(new Dot(writerId, 0), new Dot(writerId, seen + 1));
            if (next.Count == 0) break;
            seen = Math.Max(seen, next.Max.Seq);
            _cloud.ExceptWith(next.ToList());
        }

        if (seen > 0) _vector[writerId] = seen;
    }
}
