namespace Swim.Core.Placement;

/// <summary>
/// Tells <see cref="BoundedMatching"/> which members a bucket prefers, and which other members would be acceptable. Members are identified
/// by their index.
/// </summary>
internal interface IBucketPreference
{
    /// <summary>
    /// Fills <paramref name="chosen"/> with the bucket's preferred members, except those that have rejected it, and returns their number.
    /// That number is smaller than the span if too few members remain. A member that was chosen before and hasn't rejected the bucket must
    /// be chosen again, so that one rejection changes only one choice.
    /// </summary>
    int Choose(int bucket, ReadOnlySpan<int> rejectedBy, Span<int> chosen);

    /// <summary>
    /// Returns true if <paramref name="node"/> may be added to a bucket whose members so far are <paramref name="chosen"/>.
    /// </summary>
    bool MayTake(int bucket, ReadOnlySpan<int> chosen, int node);

    /// <summary>
    /// Returns true if a bucket whose members are <paramref name="chosen"/> may replace <paramref name="from"/> with <paramref name="to"/>.
    /// </summary>
    bool MayTrade(int bucket, ReadOnlySpan<int> chosen, int from, int to);
}
