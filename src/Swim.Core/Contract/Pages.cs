using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The base type of the commands that read a page of a list. Any bucket may contribute entries, so the page is gathered from many owners
/// and merged.
/// </summary>
/// <param name="Namespace">The namespace to list.</param>
/// <param name="After">The position at which the previous page ended.</param>
/// <param name="Limit">The maximum number of entries.</param>
/// <param name="Buckets">The buckets to search.</param>
internal abstract record PageCommand(string Namespace, ListPlace After, int Limit, BucketSet Buckets) : Command
{
    internal override bool IsRead => true;

    /// <summary>Creates this command's type of reply from the given entries.</summary>
    internal abstract PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing);

    /// <summary>
    /// Creates the reply of a search that has stopped at <paramref name="end"/>, or has reached the end of the list if that is null.
    /// Entries after that position are omitted, because there may be undiscovered entries before them.
    /// </summary>
    internal PageReply PageUpTo(ListPlace? end, IReadOnlyList<ListEntry> entries, bool hasMore, BucketSet missing)
    {
        if (end is not { } last) return PageOf(entries, hasMore, missing);
        if (entries.Count == Limit && entries[^1].Place <= last) return PageOf(entries, true, missing);
        return PageOf(entries.Where(entry => entry.Place <= last), true, missing) with { SearchedTo = last };
    }
}

/// <summary>The base type of the replies to a <c>PageCommand</c>.</summary>
/// <param name="HasMore">True if more entries follow this page.</param>
/// <param name="Missing">The buckets that the page doesn't cover, because no node that has their data replied.</param>
internal abstract record PageReply(bool HasMore, BucketSet Missing) : Reply
{
    /// <summary>The position after which the next page starts, or null if there is no next page.</summary>
    public ListPlace? Next => SearchedTo ?? (HasMore && Entries is [.., var last] ? last.Place : null);

    /// <summary>The position at which a text search stopped before the page was full. It is null for any other page.</summary>
    internal ListPlace? SearchedTo { get; init; }

    internal abstract IReadOnlyList<ListEntry> Entries { get; }
}

/// <summary>The base type of the items in a list, such as workflows and schedules. <c>Place</c> is the item's sort position.</summary>
internal abstract record ListEntry(ListPlace Place);
