namespace Swim.Core.Placement;

/// <summary>
/// Describes a bucket's preference for its first owner, for <c>BoundedMatching</c>. A bucket prefers the first of its home owners that
/// hasn't rejected it, and accepts any other home owner as well.
/// </summary>
internal sealed class FirstOwnerPreference(int[] owners, int perBucket) : IBucketPreference
{
    /// <inheritdoc/>
    public int Choose(int bucket, ReadOnlySpan<int> rejectedBy, Span<int> chosen)
    {
        foreach (var owner in OwnersOf(bucket))
        {
            if (rejectedBy.Contains(owner)) continue;
            chosen[0] = owner;
            return 1;
        }

        return 0;
    }

    /// <inheritdoc/>
    public bool MayTake(int bucket, ReadOnlySpan<int> chosen, int node) => OwnersOf(bucket).Contains(node);

    /// <inheritdoc/>
    public bool MayTrade(int bucket, ReadOnlySpan<int> chosen, int from, int to) =>
        from != to && chosen[0] == from && OwnersOf(bucket).Contains(to);

    private ReadOnlySpan<int> OwnersOf(int bucket) => owners.AsSpan(bucket * perBucket, perBucket);
}
