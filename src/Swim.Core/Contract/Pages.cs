using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Show a page of a list. Every bucket may have a part of it, so it is gathered from many owners.</summary>
/// <param name="Namespace">Of which namespace.</param>
/// <param name="After">Where the page before ended.</param>
/// <param name="Limit">At most so many entries.</param>
/// <param name="Buckets">Only those of these buckets.</param>
public abstract record PageCommand(string Namespace, ListPlace After, int Limit, BucketSet Buckets) : Command
{
    internal override bool IsRead => true;

    /// <summary>The answer that has these entries.</summary>
    internal abstract PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing);
}

/// <summary>A page of a list.</summary>
/// <param name="HasMore">True when more entries follow its last one.</param>
/// <param name="Missing">The buckets for which nobody answered, or nobody who could know.</param>
public abstract record PageReply(bool HasMore, BucketSet Missing) : Reply
{
    /// <summary>After which place the next page begins; null where there is none.</summary>
    public ListPlace? Next => HasMore && Entries is [.., var last] ? last.Place : null;

    internal abstract IReadOnlyList<ListEntry> Entries { get; }
}

/// <summary>Something in a list.</summary>
public abstract record ListEntry(ListPlace Place);
