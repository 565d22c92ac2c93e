using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Contract;

/// <summary>
/// A position in a list of workflows, used as the cursor for paging. The newest workflow comes first, and the ID breaks ties. The order of
/// two workflows never changes, so pages are stable.
/// </summary>
/// <param name="Created">The timestamp of the submission.</param>
/// <param name="Id">The workflow's ID.</param>
internal readonly record struct ListPlace(HlcTimestamp Created, WorkflowId Id) : IComparable<ListPlace>
{
    /// <summary>The position before every workflow.</summary>
    public static readonly ListPlace Start = new(new HlcTimestamp(ulong.MaxValue), default);

    /// <summary>Compares two positions. The newer workflow comes first, and the ID breaks ties.</summary>
    public int CompareTo(ListPlace other)
    {
        var byAge = other.Created.CompareTo(Created);
        return byAge != 0 ? byAge : Id.CompareTo(other.Id);
    }

    /// <summary>Returns the position that comes first. Null stands for the end of the list.</summary>
    internal static ListPlace? FirstOf(ListPlace? left, ListPlace? right) => left is null || right < left ? right : left;

    /// <summary>Returns true if the left position comes before the right one.</summary>
    public static bool operator <(ListPlace left, ListPlace right) => left.CompareTo(right) < 0;

    /// <summary>Returns true if the left position comes after the right one.</summary>
    public static bool operator >(ListPlace left, ListPlace right) => left.CompareTo(right) > 0;

    /// <summary>Returns true unless the left position comes after the right one.</summary>
    public static bool operator <=(ListPlace left, ListPlace right) => left.CompareTo(right) <= 0;

    /// <summary>Returns true unless the left position comes before the right one.</summary>
    public static bool operator >=(ListPlace left, ListPlace right) => left.CompareTo(right) >= 0;
}

/// <summary>A position in a list by due time. The earliest workflow comes first, and the older of two breaks a tie.</summary>
internal readonly record struct DuePlace(long DueMs, ListPlace Place) : IComparable<DuePlace>
{
    public static DuePlace Of(ListEntry entry) => new((entry as WorkflowSummary)?.Brief?.DueUnixMs ?? 0, entry.Place);

    public int CompareTo(DuePlace other) => DueMs != other.DueMs ? DueMs.CompareTo(other.DueMs) : other.Place.CompareTo(Place);
}

/// <summary>
/// Reads a page of the workflows that match a set of filters. A client asks one node for all buckets, and that node asks each other node
/// for the buckets that it should cover. The reply is <c>Listed</c>.
/// </summary>
/// <param name="Namespace">The namespace to list.</param>
/// <param name="After">The position at which the previous page ended.</param>
/// <param name="Limit">The page size, from 1 to <see cref="LimitMax"/>.</param>
/// <param name="States">
/// A bit mask of the states to include, in which bit n stands for the <c>WorkflowState</c> with value n. Zero includes all states.
/// </param>
/// <param name="NamePrefix">Includes only workflows whose name starts with this string.</param>
/// <param name="IdPrefix">Includes only workflows whose ID, as text, starts with this string.</param>
/// <param name="Buckets">The buckets to search.</param>
internal sealed record ListCommand(
    string Namespace, ListPlace After, int Limit, ushort States, string NamePrefix, string IdPrefix, BucketSet Buckets)
    : PageCommand(Namespace, After, Limit, Buckets)
{
    /// <summary>The maximum page size.</summary>
    public const int LimitMax = 1_000;

    /// <summary>The maximum page size if merge reports are included.</summary>
    public const int MergedLimitMax = 100;

    /// <summary>The maximum number of characters in <see cref="Text"/>.</summary>
    internal const int TextLengthMax = 1_024;

    /// <summary>
    /// Unless negative, includes only workflows with a <see cref="MergeReport"/> (tasks that ran twice, such as during a partition) from
    /// this Unix time or later, and returns the reports too. A page then has at most <see cref="MergedLimitMax"/> workflows.
    /// </summary>
    public long MergedSinceUnixMs { get; init; } = -1;

    /// <summary>Filters by labels, errors and submission time, or null for none.</summary>
    public RunSearch? Search { get; init; }

    /// <summary>True to request <see cref="WorkflowSummary.Details"/> from the owners that support them.</summary>
    public bool WithDetails { get; init; }

    /// <summary>
    /// Three further filters, or null for none: by concerns (reasons why a workflow needs attention), by a part of the name, and by the
    /// first failure.
    /// </summary>
    public RunFocus? Focus { get; init; }

    /// <summary>
    /// A bit mask that includes only unfinished workflows with certain activities. Bit n stands for the <see cref="RunActivity"/> with
    /// value n. Zero includes all workflows.
    /// </summary>
    internal byte Activities { get; init; }

    /// <summary>Includes only workflows with this idempotency key. An empty string includes all workflows.</summary>
    internal string Key { get; init; } = "";

    /// <summary>Filters by the time at which a workflow finished.</summary>
    internal TimeFilter Finished { get; init; }

    /// <summary>Filters by <see cref="RunBrief.DueUnixMs"/>, which only unfinished workflows have.</summary>
    internal TimeFilter Due { get; init; }

    /// <summary>
    /// Includes only workflows with this text in their name, key, labels, input or headers. An empty string includes all workflows. An
    /// owner examines a limited number of workflows per request, and reports how far it got in <see cref="PageReply.SearchedTo"/>.
    /// </summary>
    internal string Text { get; init; } = "";

    /// <summary>
    /// True to return only the first workflows in the order of <see cref="DuePlace"/>. Such a list has no further pages. It requires
    /// <see cref="Activities"/> and level 7.
    /// </summary>
    internal bool IsByDueTime { get; init; }

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new Listed([.. entries.OfType<WorkflowSummary>()], hasMore, missing);
}

/// <summary>The reply to a <c>ListCommand</c>: a page of workflows.</summary>
/// <param name="Workflows">The workflows, in the order of <see cref="ListPlace"/>.</param>
/// <param name="HasMore">True if more workflows follow this page.</param>
/// <param name="Missing">The buckets that the page doesn't cover, because no node that has their data replied.</param>
internal sealed record Listed(IReadOnlyList<WorkflowSummary> Workflows, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Workflows;
}

/// <summary>Summarizes one workflow in a list.</summary>
/// <param name="Place">The workflow's position in the list.</param>
/// <param name="Name">The display name.</param>
/// <param name="State">
/// The state that a <c>GetCommand</c> would return, except that a workflow counts as running until its outcome is durable enough.
/// </param>
/// <param name="Tasks">The total number of tasks.</param>
/// <param name="TasksDone">The number of tasks that have finished.</param>
/// <param name="TasksFailed">The number of tasks that have failed.</param>
/// <param name="FinishedUnixMs">The time at which the workflow finished, or 0 if it hasn't.</param>
internal sealed record WorkflowSummary(
    ListPlace Place, string Name, WorkflowState State, int Tasks, int TasksDone, int TasksFailed, long FinishedUnixMs) : ListEntry(Place)
{
    /// <summary>
    /// The merge report, truncated to <see cref="MergeReport.ListedMax"/> tasks and attempts. It is null unless requested.
    /// </summary>
    public MergeReport? Merges { get; init; }

    /// <summary>The labels, parent and pause state, or null if the workflow has none of them.</summary>
    public RunFacts? Facts { get; init; }

    /// <summary>Further details, or null unless they were requested.</summary>
    public RunDetails? Details { get; init; }

    /// <summary>The workflow's activity and key. The summary of the input is included only if details were requested.</summary>
    internal RunBrief? Brief { get; init; }
}
