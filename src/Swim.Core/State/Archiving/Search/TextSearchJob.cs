using Swim.Core.Api;
using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// A background job that does one request's share of a text search: the <c>Candidates</c> from memory, which cover the list up to
/// <c>MemoryEnd</c> (null for its end), and about <c>BlocksMax</c> blocks of archived rows. It stops where the first of the two runs out.
/// </summary>
internal sealed record TextSearchJob(
    ArchiveSearchJob Archive, IReadOnlyList<SearchCandidate> Candidates, ListPlace? MemoryEnd, int BlocksMax)
    : HistoryJob<TextSearchResult>
{
    // Reading archive entries is much slower than reading rows, so a request reads only this many for each block that it may read.
    private const int EntriesPerBlock = 16;

    public override HistoryLane Lane => HistoryLane.Searches;

    protected override TextSearchResult Execute(HistoryDisk disk)
    {
        var text = new TextMatcher(Archive.List.Text);
        var end = ListPlace.FirstOf(MemoryEnd, Archive.PositionAfter(disk, BlocksMax));
        var matches = new List<int>();
        for (var index = 0; index < Candidates.Count && !(Candidates[index].Position > end); index++)
        {
            if (Candidates[index].Matches(text)) matches.Add(index);

            // One more than a page shows that another page follows.
            if (matches.Count > Archive.List.Limit) end = Candidates[index].Position;
        }

        var entries = EntrySearch.Run(disk, Archive with { Text = text, End = end }, BlocksMax * EntriesPerBlock);
        var archived = (Archive with { Text = text, End = entries.End, EntryMatches = entries.Matches }).Search(disk);
        archived = archived with { DamagedFiles = [.. archived.DamagedFiles.Union(entries.DamagedFiles)] };
        return new TextSearchResult(matches.FindAll(index => !(Candidates[index].Position > entries.End)), archived, entries.End);
    }
}

/// <summary>
/// The indexes of the matching candidates, the matching archived workflows, and the last position that was searched, which is null if the
/// search has reached the end of the list.
/// </summary>
internal sealed record TextSearchResult(IReadOnlyList<int> Matches, ArchiveSearchResult Archived, ListPlace? End);
