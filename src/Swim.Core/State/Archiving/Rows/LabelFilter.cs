using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A Bloom filter of the labels, and of the label names, in one section of a history file. It lets a search by label skip most sections.
/// About 1 in 400 lookups of an absent label is a false positive.
/// </summary>
internal static class LabelFilter
{
    /// <summary>Is in the filter of a section in which a row has errors. No label has this name.</summary>
    public const string HasErrors = " errors";

    /// <summary>Is in the filter of a section in which a row has a failed compensation. No label has this name.</summary>
    public const string HasFailedUndos = " failed undos";

    private const int BytesPerKey = 2;
    private const int Probes = 4;

    /// <summary>Builds the filter for labels of the form <c>name=value</c>.</summary>
    public static byte[] Build(IEnumerable<string> labels)
    {
        var keys = new HashSet<ulong>();
        foreach (var label in labels)
        {
            keys.Add(StableHash.Of(label));
            if (label.IndexOf('=') is >= 0 and var nameLength) keys.Add(StableHash.Of(label[..nameLength]));
        }

        var filter = new byte[Math.Max(1, keys.Count) * BytesPerKey];
        foreach (var bit in keys.SelectMany(key => BitsOf(key, filter.Length))) filter[bit >> 3] |= (byte)(1 << (int)(bit & 7));
        return filter;
    }

    /// <summary>
    /// Returns false if the section certainly has no such label. Pass either a whole label, or a name to match any value.
    /// </summary>
    public static bool MayContain(byte[] filter, string labelOrName) =>
        BitsOf(StableHash.Of(labelOrName), filter.Length).All(bit => (filter[bit >> 3] & (1 << (int)(bit & 7))) != 0);

    // Double hashing (Kirsch, Mitzenmacher 2006).
    private static IEnumerable<long> BitsOf(ulong key, int bytes) =>
        Enumerable.Range(0, Probes).Select(probe => ((uint)key + (probe * (long)(key >> 32))) % (8L * bytes));
}
