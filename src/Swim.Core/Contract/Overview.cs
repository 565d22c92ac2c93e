using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Reads statistics about the workflows of a namespace, for the dashboard's overview. They are gathered from the owners like a list, in
/// which each owner's counts form one entry.
/// </summary>
internal sealed record OverviewCommand(string Namespace, BucketSet Buckets)
    : PageCommand(Namespace, ListPlace.Start, ListCommand.LimitMax, Buckets)
{
    /// <summary>Requests counts by label instead of the statistics. An owner that is too old ignores it.</summary>
    internal LabelQuery? Labels { get; init; }

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, default);

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new Overview([.. entries.OfType<OverviewPart>()], hasMore, missing);
}

/// <summary>
/// The reply to an <c>OverviewCommand</c>, with one part for each owner that responded. No bucket is counted in two parts.
/// </summary>
internal sealed record Overview(IReadOnlyList<OverviewPart> Parts, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Parts;
}

/// <summary>One owner's statistics about the top-level workflows in its buckets.</summary>
/// <param name="FirstBucket">
/// The first bucket that this part covers. It distinguishes the parts, and serves as the part's sort position when they are merged.
/// </param>
/// <param name="LastSlot">The number of the last interval in <paramref name="Slots"/>, counting intervals from 1970.</param>
/// <param name="Slots">
/// The counts for each recent time interval, oldest first. In this file, a slot is such an interval, and not an executor's task slot.
/// </param>
/// <param name="Concerned">The number of workflows with each <c>Concerns</c> flag, in the order of the bits.</param>
/// <param name="Failures">The largest groups of failures.</param>
/// <param name="Tools">The tools with the most waiting tasks. Tools that no worker serves come first.</param>
/// <param name="Namespaces">The other namespaces that have workflows.</param>
internal sealed record OverviewPart(
    int FirstBucket, long LastSlot, IReadOnlyList<SlotTally> Slots, IReadOnlyList<int> Concerned, IReadOnlyList<FailureTally> Failures,
    IReadOnlyList<ToolTally> Tools, IReadOnlyList<string> Namespaces) : ListEntry(new ListPlace(default, new((ulong)FirstBucket, 0)))
{
    /// <summary>The length of a time interval in <c>Slots</c>, in milliseconds.</summary>
    public const long SlotMs = 15_000;

    /// <summary>The number of intervals, which together cover 15 minutes.</summary>
    public const int SlotCount = 60;

    /// <summary>The number of <see cref="Concerns"/> flags that an owner counts. A later release may append more counts.</summary>
    public const int ConcernCount = 5;

    /// <summary>The maximum length of each of the lists of failures, tools and namespaces.</summary>
    public const int ListedMax = 100;

    /// <summary>The number of unfinished workflows, indexed by <see cref="RunActivity"/>.</summary>
    internal IReadOnlyList<int> Activities { get; init; } = [];

    /// <summary>The counts by label. Null if they weren't requested, if there are too many groups, or if the owner is too old.</summary>
    internal IReadOnlyList<LabelCount>? LabelCounts { get; init; }
}

/// <summary>Asks for the counts of the workflows that have a label.</summary>
/// <param name="Label">The label's name.</param>
/// <param name="FlagLabel">The name of a second label, for <see cref="LabelGroup.IsAtStartWithFlag"/>, or an empty string.</param>
internal sealed record LabelQuery(string Label, string FlagLabel);

/// <summary>What the workflows that are counted together have in common.</summary>
/// <param name="State">Their state.</param>
/// <param name="Activity">Their activity.</param>
/// <param name="Value">The value of the label. It is empty for finished workflows.</param>
internal readonly record struct LabelGroup(WorkflowState State, RunActivity Activity, string Value)
{
    public bool IsPaused { get; init; }

    /// <summary>True if they have the query's second label, and none of their tasks has finished.</summary>
    public bool IsAtStartWithFlag { get; init; }

    /// <summary>The ID of a workflow with a running attempt, which is a group by itself. There are no more of those than slots.</summary>
    public WorkflowId Running { get; init; }

    /// <summary>
    /// When the <see cref="Running"/> workflow was submitted, or the start of the hour in which the workflows finished, in Unix
    /// milliseconds. It is 0 for other workflows, and for an hour that was over eight days ago.
    /// </summary>
    public long TimeMs { get; init; }
}

/// <summary>The number of workflows in a group.</summary>
internal sealed record LabelCount(LabelGroup Group, int Count)
{
    /// <summary>The maximum number of groups in one owner's part.</summary>
    public const int GroupsMax = 5_000;
}

/// <summary>Counts the workflows that succeeded or failed during a time interval, and those that were unfinished at its end.</summary>
internal readonly record struct SlotTally(int Succeeded, int Failed, int Open)
{
    /// <summary>The number of unfinished workflows that were scheduled for later.</summary>
    internal int Scheduled { get; init; }
}

/// <summary>
/// Counts the workflows whose first failure has the same tool and error code, and describes the failure of the one that finished last.
/// </summary>
internal sealed record FailureTally(int Count, RunFailure Latest, long LatestUnixMs);

/// <summary>
/// Counts a tool's tasks that are ready or waiting for their next attempt, and how many of them no node or worker can run.
/// </summary>
internal sealed record ToolTally(string Tool, int Waiting, int Unserved);
