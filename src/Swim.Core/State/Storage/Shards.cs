using System.Globalization;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Divides the buckets among the files of a checkpoint, called shards, and defines the names of those files. A checkpoint rewrites only the
/// shards in which a bucket has changed.
/// </summary>
internal static class Shards
{
    /// <summary>The maximum number of files in a checkpoint. The last shard holds only the system bucket.</summary>
    public const int Count = 65;

    /// <summary>The number of buckets in one shard.</summary>
    public const int BucketsEach = 64;

    /// <summary>The name of a new shard file until it is complete.</summary>
    internal const string TemporaryName = "state-next.tmp";

    private const string Prefix = "state-", Suffix = ".part";

    /// <summary>Returns the shard of a bucket.</summary>
    public static int Of(int bucket) => bucket / BucketsEach;

    /// <summary>Returns the buckets of a shard, in ascending order.</summary>
    public static IEnumerable<int> BucketsOf(int shard) =>
        Enumerable.Range(shard * BucketsEach, BucketsEach).TakeWhile(static bucket => bucket < Buckets.CountOfAll);

    /// <summary>Returns the name of a shard's file in the checkpoint at <paramref name="position"/>.</summary>
    internal static string NameOf(int shard, long position) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{shard:x2}-{position:x16}{Suffix}");

    /// <summary>Parses the name of a shard file. Returns null for the name of any other file.</summary>
    internal static (int Shard, long Position)? TryParse(string name) =>
        IsShardFileName(name) && name.Length == Prefix.Length + 2 + 1 + 16 + Suffix.Length
        && int.TryParse(name.AsSpan(Prefix.Length, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var shard)
        && long.TryParse(name.AsSpan(Prefix.Length + 3, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var position)
            ? (shard, position)
            : null;

    /// <summary>
    /// Returns the name under which a damaged shard file is preserved. The next damaged file of the same shard replaces it.
    /// </summary>
    internal static string DamagedNameOf(int shard) => string.Create(CultureInfo.InvariantCulture, $"damaged-{shard:x2}.part");

    /// <summary>Returns true for the name of a shard file of any checkpoint.</summary>
    internal static bool IsShardFileName(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(Suffix, StringComparison.Ordinal);
}
