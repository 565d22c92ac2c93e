using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Identifies the stored record of a job key's latest <see cref="KeyPolicy.Replace"/> call, or of its latest cancellation. A bulk retry
/// uses these records to tell whether a failed job is outdated. A record outlives the key's finished jobs, and is archived to history files
/// as they are.
/// </summary>
/// <remarks>
/// The record is stored as if it were the <see cref="CancellationRecord"/> of another, unused key in the same bucket. <c>ShadowPlace</c> is
/// that unused key's placement hash, which is the hash that selects a bucket. A node of release 0.5 therefore merges, replicates and
/// expires the record correctly without knowing its meaning. See docs/internals/jobs.md.
/// </remarks>
internal readonly record struct KeyRecord(string Namespace, ulong ShadowPlace)
{
    /// <summary>The outcome in the record's tombstone, which distinguishes it from a real cancellation record.</summary>
    public const WorkflowState Outcome = WorkflowState.Succeeded;

    /// <summary>
    /// The placement hash (first half of the ID) that must be loaded from the archive before the record is read or written.
    /// </summary>
    public ulong Place => CancellationRecord.IdOf(ShadowPlace).Place;

    public static KeyRecord OfReplacement(string @namespace, ulong keyPlace) => new(@namespace, ShadowOf(keyPlace, 1));

    public static KeyRecord OfCancellation(string @namespace, ulong keyPlace) => new(@namespace, ShadowOf(keyPlace, 2));

    /// <summary>Identifies the record of the latest call with the rule <see cref="KeyPolicy.Renewed"/>.</summary>
    public static KeyRecord OfRenewal(string @namespace, ulong keyPlace) => new(@namespace, ShadowOf(keyPlace, 3));

    /// <summary>Identifies the record of the direct call with these random bits, if it has renewed the key.</summary>
    public static KeyRecord OfDirectRenewal(string @namespace, ulong keyPlace, ulong callBits) =>
        new(@namespace, ShadowOf(keyPlace, StableHash.Of(callBits, 4UL)));

    // The archive index has only the high bits of a placement hash. If the record's hash were close to its key's, every lookup of the key
    // would read the record from disk.
    private static ulong ShadowOf(ulong keyPlace, ulong kind) => Buckets.InSameBucket(keyPlace, StableHash.Of(keyPlace, kind));
}
