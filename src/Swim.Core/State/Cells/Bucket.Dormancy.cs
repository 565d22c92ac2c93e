using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <content>
/// The part of <c>Bucket</c> that finds and wakes dormant runs, which are archive entries with an open workflow. Waking a run unarchives
/// its entry. The index has such an entry under the placement hash of its key too. See docs/internals/dormant-runs.md.
/// </content>
internal sealed partial class Bucket
{
    /// <summary>Returns true if a dormant run may have this placement hash in an ID or as the hash of its key.</summary>
    internal bool HasDormantAt(ulong place) => DormantEntriesAt(place).Any();

    /// <summary>Returns true if such a run isn't loaded.</summary>
    internal bool HasUnloadedDormantAt(ulong place) => !DormantEntriesAt(place).All(IsLoaded);

    /// <summary>Returns true if the workflows with this placement hash belong to a dormant run that is loaded.</summary>
    internal bool IsLoadedDormant(ulong place) => _loadedByPlace?.GetValueOrDefault(place)?.Address.File.IsDormant == true;

    /// <summary>Wakes a dormant run and returns its ID. Returns null if the entry isn't loaded.</summary>
    internal WorkflowId? Wake(ArchiveAddress address)
    {
        if (_loadedByAddress?.GetValueOrDefault(address)?.Outline.Dormant is not { } run) return null;
        Unarchive(run.Root.Place);
        return run.Root;
    }

    /// <summary>Wakes the runs for which <see cref="HasDormantAt"/> is true. Returns false if any of them must be loaded first.</summary>
    internal bool TryWakeAt(ulong place)
    {
        foreach (var address in DormantEntriesAt(place).ToList()) Wake(address);
        return !HasDormantAt(place);
    }

    /// <summary>Makes the index refer to a copy of a dormant run in another file. A run that is loaded wakes instead.</summary>
    internal void MoveEntry(ArchiveAddress source, ArchiveAddress target, IReadOnlyList<ulong> indexedPlaces)
    {
        if (Wake(source) is null) Archive!.Move(source, target, indexedPlaces);
    }

    private IEnumerable<ArchiveAddress> DormantEntriesAt(ulong place) =>
        Resources.History.HasDormantFiles && Archive?.MayHave(place) == true
            ? Archive.EntriesAt(place).Where(static address => address.File.IsDormant)
            : [];

    private void ReportIfWoken(ArchiveAddress address, ArchiveOutline outline)
    {
        if (!address.File.IsDormant) return;
        foreach (var workflow in outline.Places.SelectMany(WorkflowsAt)) Resources.History.WokenWorkflows.Enqueue(workflow.Id);
    }
}
