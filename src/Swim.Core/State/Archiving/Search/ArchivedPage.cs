using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>Keeps the first matches of a search through history files: one page, and one more to show that another page follows.</summary>
internal sealed class ArchivedPage
{
    private static readonly Comparer<DuePlace> ByPosition =
        Comparer<DuePlace>.Create(static (left, right) => left.Place.CompareTo(right.Place));

    private readonly SortedList<DuePlace, WorkflowSummary> _matches;
    private readonly int _limit;
    private readonly bool _isByDueTime;

    public ArchivedPage(ListCommand list)
    {
        // Finished workflows have no due time, so a search that includes them couldn't stop before it has read every row.
        (_limit, _isByDueTime) = (list.Limit, list.IsByDueTime && ArchiveSearchJob.SectionsFor(list) is [SectionKind.Open]);
        _matches = new(_isByDueTime ? Comparer<DuePlace>.Default : ByPosition);
    }

    public bool HasRoomFor(DuePlace match) =>
        _matches.Count <= _limit || _matches.Comparer.Compare(match, _matches.GetKeyAtIndex(_limit)) <= 0;

    /// <summary>Returns true if no workflow at or after this position can be added.</summary>
    public bool EndsBefore(ListPlace position) => !_isByDueTime && !HasRoomFor(new DuePlace(0, position));

    public void Add(WorkflowSummary match)
    {
        _matches[DuePlace.Of(match)] = match;
        if (_matches.Count > _limit + 1) _matches.RemoveAt(_limit + 1);
    }

    public List<WorkflowSummary> ToList() => [.. _matches.Values];
}
