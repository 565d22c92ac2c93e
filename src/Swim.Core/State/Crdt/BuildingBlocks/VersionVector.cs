using MessagePack;

namespace Swim.Core.State;

/// <summary>Describes how the histories of two version vectors are related.</summary>
internal enum Causality : byte
{
    /// <summary>Both histories have the same events.</summary>
    Equal,

    /// <summary>The other history has all events of this history, and more.</summary>
    Before,

    /// <summary>This history has all events of the other history, and more.</summary>
    After,

    /// <summary>Each history has an event that the other is missing.</summary>
    Concurrent,
}

/// <summary>
/// A version vector (Parker et al. 1983), which counts the events seen of each writer and so defines the happens-before order of histories.
/// A merge takes the maximum for each writer. An instance is mutable and belongs to one replica, and a delta is also a vector. For a
/// history that can have gaps, use <see cref="DotContext"/>.
/// </summary>
internal sealed class VersionVector
{
    private readonly SortedDictionary<ulong, ulong> _seen = [];

    /// <summary>The number of events seen of each writer, sorted by writer. No value is 0.</summary>
    public IReadOnlyDictionary<ulong, ulong> Seen => _seen;

    /// <summary>Gets the number of events seen of <paramref name="writerId"/>.</summary>
    public ulong this[ulong writerId] => _seen.GetValueOrDefault(writerId);

    /// <summary>Counts one event of <paramref name="writerId"/>. Returns a delta that contains only that writer's new count.</summary>
    public VersionVector Increment(ulong writerId)
    {
        var delta = new VersionVector();
        delta._seen[writerId] = _seen[writerId] = checked(this[writerId] + 1);
        return delta;
    }

    /// <summary>Merges another replica's state or delta. Returns true if this vector changed.</summary>
    public bool Merge(VersionVector other)
    {
        var hasChanged = false;
        foreach (var (writerId, seen) in other._seen)
        {
            if (seen <= this[writerId]) continue;
            _seen[writerId] = seen;
            hasChanged = true;
        }

        return hasChanged;
    }

    /// <summary>Returns true if this vector has seen every event that <paramref name="other"/> has seen.</summary>
    public bool Covers(VersionVector other) => other._seen.All(entry => this[entry.Key] >= entry.Value);

    /// <summary>Returns how this history is related to <paramref name="other"/>.</summary>
    public Causality CompareTo(VersionVector other) => (Covers(other), other.Covers(this)) switch
    {
        (true, true) => Causality.Equal,
        (false, true) => Causality.Before,
        (true, false) => Causality.After,
        (false, false) => Causality.Concurrent,
    };

    /// <summary>Returns true if <paramref name="other"/> has all events of this history, and more.</summary>
    public bool HappensBefore(VersionVector other) => CompareTo(other) == Causality.Before;

    /// <summary>Returns true if neither history contains the other.</summary>
    public bool IsConcurrentWith(VersionVector other) => CompareTo(other) == Causality.Concurrent;

    /// <summary>Returns true if both vectors have seen the same events.</summary>
    public bool SameAs(VersionVector other) => _seen.SequenceEqual(other._seen);

    /// <summary>Returns an independent copy.</summary>
    public VersionVector Clone()
    {
        var copy = new VersionVector();
        copy.Merge(this);
        return copy;
    }

    /// <summary>Writes the canonical form, <c>[writer, count, …]</c>, sorted by writer.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(_seen.Count * 2);
        foreach (var (writerId, seen) in _seen)
        {
            writer.Write(writerId);
            writer.Write(seen);
        }
    }

    /// <summary>
    /// Reads the form that <see cref="Write"/> writes. Throws <see cref="MessagePackSerializationException"/> for any other input.
    /// </summary>
    public static VersionVector Read(ref MessagePackReader reader)
    {
        var vector = new VersionVector();
        var fields = reader.ReadArrayHeader();
        if (fields % 2 != 0) throw new MessagePackSerializationException("A version vector must be a list of pairs.");
        ulong? previousWriter = null;
        for (var remaining = fields / 2; remaining > 0; remaining--)
        {
            var (writerId, seen) = (reader.ReadUInt64(), reader.ReadUInt64());
            if (writerId <= previousWriter || seen == 0)
                throw new MessagePackSerializationException("The writers of a version vector must ascend, and each must have a write.");
            vector._seen.Add(writerId, seen);
            previousWriter = writerId;
        }

        return vector;
    }
}
