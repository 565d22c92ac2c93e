using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Identifies the record of a key's latest <see cref="KeyPolicy.Replace"/> call, or of its latest cancellation. A record outlives the
/// key's finished jobs, and moves to the history files as they do.
/// </summary>
/// <remarks>
/// It is stored as the <see cref="CancelMark"/> of an unused place in the key's bucket. A node of release 0.5 therefore
/// merges, replicates and expires it correctly without knowing its meaning. Design: docs/internals/jobs.md.
/// </remarks>
internal readonly record struct KeyRecord(string Namespace, ulong ShadowPlace)
{
    /// <summary>The outcome in a record's tombstone, which distinguishes it from a real cancellation mark.</summary>
    public const WorkflowState Outcome = WorkflowState.Succeeded;

    /// <summary>The place that must be loaded before the record is read or written.</summary>
    public ulong Place => CancelMark.IdOf(ShadowPlace).Place;

    public static KeyRecord OfReplacement(string @namespace, ulong keyPlace) => new(@namespace, ShadowOf(keyPlace, 1));

    public static KeyRecord OfCancellation(string @namespace, ulong keyPlace) => new(@namespace, ShadowOf(keyPlace, 2));

    // The index of the history files has only the high bits of a place. Next to its key, a record would be read with every lookup.
    private static ulong ShadowOf(ulong keyPlace, ulong kind) => Buckets.Beside(keyPlace, StableHash.Of(keyPlace, kind));
}
