using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>A place in the order of a list: newest first, then by id. The order of two workflows never changes, so pages stay where they are.</summary>
/// <param name="Created">The stamp of the submission.</param>
/// <param name="Id">Which workflow.</param>
public readonly record struct ListPlace(HlcTimestamp Created, WorkflowId Id) : IComparable<ListPlace>
{
    /// <summary>Before every workflow.</summary>
    public static readonly ListPlace Start = new(new HlcTimestamp(ulong.MaxValue), default);

    /// <summary>Orders the newer first, then by id.</summary>
    public int CompareTo(ListPlace other)
    {
        var byAge = other.Created.CompareTo(Created);
        return byAge != 0 ? byAge : Id.CompareTo(other.Id);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(ListPlace left, ListPlace right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(ListPlace left, ListPlace right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(ListPlace left, ListPlace right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(ListPlace left, ListPlace right) => left.CompareTo(right) >= 0;
}

/// <summary>Show the first workflows after a place. Asked by a client of all buckets, and by a node of each other one of those that it should answer for.</summary>
/// <param name="Namespace">Of which namespace.</param>
/// <param name="After">Where the page before ended.</param>
/// <param name="Limit">At most so many, 1 to <see cref="LimitMax"/>.</param>
/// <param name="States">Only workflows in these: bit n stands for the state of number n. Zero: in any.</param>
/// <param name="NamePrefix">Only those whose name begins so.</param>
/// <param name="IdPrefix">Only those whose id, written, begins so.</param>
/// <param name="Buckets">Only those of these buckets.</param>
public sealed record ListCommand(
    string Namespace, ListPlace After, int Limit, ushort States, string NamePrefix, string IdPrefix, BucketSet Buckets)
    : PageCommand(Namespace, After, Limit, Buckets)
{
    /// <summary>The longest page.</summary>
    public const int LimitMax = 1_000;

    /// <summary>The longest page of workflows with their merge reports.</summary>
    public const int MergedLimitMax = 100;

    /// <summary>
    /// Unless negative, only workflows that have a <see cref="MergeReport"/> with a stamp since this wall time in ms, and with it. Then a page has at
    /// most <see cref="MergedLimitMax"/>.
    /// </summary>
    public long MergedSinceUnixMs { get; init; } = -1;

    /// <summary>Null for no further conditions.</summary>
    public RunSearch? Search { get; init; }

    /// <summary>True to have <see cref="WorkflowSummary.Details"/> from the owners that know them.</summary>
    public bool WithDetails { get; init; }

    /// <summary>Null for no such conditions.</summary>
    public RunFocus? Focus { get; init; }

    /// <summary>Only open workflows with one of these: bit n stands for <see cref="RunActivity"/> n. Zero admits all.</summary>
    internal byte Activities { get; init; }

    /// <summary>Only workflows with this idempotency key. An empty text admits all.</summary>
    internal string Key { get; init; } = "";

    internal TimeFilter Finished { get; init; }

    /// <summary>Applies to <see cref="RunBrief.DueUnixMs"/>, which only open workflows have.</summary>
    internal TimeFilter Due { get; init; }

    internal override int OwnerLevel => this switch
    {
        { Finished.IsSet: true } or { Due.IsSet: true } => LanguageLevel.OfJobControl,
        { Activities: not 0 } or { Key.Length: > 0 } => RunBrief.Level,
        { Focus: not null } => RunDetails.Level,
        { Search: not null } => TaskFlow.Level,
        _ => 0,
    };

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new Listed([.. entries.OfType<WorkflowSummary>()], hasMore, missing);
}

/// <summary>A page of workflows.</summary>
/// <param name="Workflows">In the order of <see cref="ListPlace"/>.</param>
/// <param name="HasMore">True when more follow the last of them.</param>
/// <param name="Missing">The buckets for which nobody answered, or nobody who could know.</param>
public sealed record Listed(IReadOnlyList<WorkflowSummary> Workflows, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Workflows;
}

/// <summary>A workflow in a list.</summary>
/// <param name="Place">Where it stands in the list.</param>
/// <param name="Name">For people.</param>
/// <param name="State">As <c>Get</c> would show it, but for an end that is not durable enough yet: that one still runs.</param>
/// <param name="Tasks">How many tasks it has.</param>
/// <param name="TasksDone">Of those, how many ended.</param>
/// <param name="TasksFailed">Of those, how many failed.</param>
/// <param name="FinishedUnixMs">When it ended; 0 while it has not.</param>
public sealed record WorkflowSummary(
    ListPlace Place, string Name, WorkflowState State, int Tasks, int TasksDone, int TasksFailed, long FinishedUnixMs) : ListEntry(Place)
{
    /// <summary>Its merge report, of which at most <see cref="MergeReport.ListedMax"/> tasks and attempts; null unless asked for.</summary>
    public MergeReport? Merges { get; init; }

    /// <summary>Null where it has no labels, no parent and no pause.</summary>
    public RunFacts? Facts { get; init; }

    /// <summary>Null unless asked for.</summary>
    public RunDetails? Details { get; init; }

    /// <summary>It has the input only where details were asked for.</summary>
    internal RunBrief? Brief { get; init; }
}
