using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Count the workflows of a namespace. It is gathered as a list is, and each owner's counts are one entry.</summary>
public sealed record OverviewCommand(string Namespace, BucketSet Buckets)
    : PageCommand(Namespace, ListPlace.Start, ListCommand.LimitMax, Buckets)
{
    internal override int OwnerLevel => RunDetails.Level;

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, default);

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new Overview([.. entries.OfType<OverviewPart>()], hasMore, missing);
}

/// <summary>The counts of the owners that have answered. No bucket is in two of them.</summary>
public sealed record Overview(IReadOnlyList<OverviewPart> Parts, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Parts;
}

/// <summary>What one owner has counted among the top-level workflows of its buckets.</summary>
/// <param name="FirstBucket">Tells it from the other parts.</param>
/// <param name="LastSlot">The number of the last of <paramref name="Slots"/>, counted from 1970.</param>
/// <param name="Slots">The recent past, oldest first.</param>
/// <param name="Concerned">Workflows by concern, in the order of its bits.</param>
/// <param name="Failures">The largest groups.</param>
/// <param name="Tools">Those for which most tasks wait, and first those that nobody serves.</param>
/// <param name="Namespaces">Others that have workflows.</param>
public sealed record OverviewPart(
    int FirstBucket, long LastSlot, IReadOnlyList<SlotTally> Slots, IReadOnlyList<int> Concerned, IReadOnlyList<FailureTally> Failures,
    IReadOnlyList<ToolTally> Tools, IReadOnlyList<string> Namespaces) : ListEntry(new ListPlace(default, new((ulong)FirstBucket, 0)))
{
    /// <summary>The length of a slot.</summary>
    public const long SlotMs = 15_000;

    /// <summary>The slots cover 15 minutes.</summary>
    public const int SlotCount = 60;

    /// <summary>The bits of <see cref="Concerns"/> that owners of every version count. Further ones may follow them.</summary>
    public const int ConcernCount = 5;

    /// <summary>Of failures, tools and namespaces, each.</summary>
    public const int ListedMax = 100;

    /// <summary>The open workflows by the number of their <see cref="RunActivity"/>. An owner below level 4 gives none.</summary>
    internal IReadOnlyList<int> Activities { get; init; } = [];
}

/// <summary>The workflows that ended well in a slot, those that failed in it, and those that were open at its end.</summary>
public readonly record struct SlotTally(int Succeeded, int Failed, int Open)
{
    /// <summary>How many of the open ones were scheduled for later.</summary>
    internal int Scheduled { get; init; }
}

/// <summary>The workflows whose first failure has one tool and code, and the one of them that ended last.</summary>
public sealed record FailureTally(int Count, RunFailure Latest, long LatestUnixMs);

/// <summary>The tasks of a tool that are ready or wait for their next attempt, and how many of them nobody can run.</summary>
public sealed record ToolTally(string Tool, int Waiting, int Unserved);
