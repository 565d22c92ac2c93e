using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>
/// This part resolves the seed names and handles the results of discovery. They determine when a new node is ready, and which dead
/// ephemeral members can be removed.
/// </content>
internal sealed partial class MembershipCore
{
    /// <summary>True once another member has responded to this node.</summary>
    internal bool HasJoined => _pushPull.HasJoined;

    /// <summary>Handles the result of <see cref="ListSeeds"/>. The list is null if a name couldn't be resolved.</summary>
    public void OnSeedsListed(Now now, SeedList? list, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        _isListingSeeds = false;
        if (list is { IsOnlySelf: true } && _joiner.MayServeAlone) BecomeReady(now, outbox);
        _foundingGuard.OnListed(list);
        _droppedMembers.OnListed(list, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>Starts one push-pull with each gRPC address at which the host's discovery has found a member.</summary>
    internal void OnDiscovered(Now now, IEnumerable<string> addresses, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        foreach (var address in addresses) _pushPull.Start(address, now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>Makes the node ready, because the host has determined that it is the first node of its cluster.</summary>
    internal void Bootstrap(Now now, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        BecomeReady(now, outbox);
        FinishInput(now, outbox);
    }

    private void OnEnoughMembersKnown(Now now, Outbox outbox)
    {
        var wasWaiting = _foundingGuard.IsWaiting;
        if (_foundingGuard.MayServe(now)) BecomeReady(now, outbox);
        else if (!wasWaiting) ListSeedsIfNeeded(now, outbox);
    }

    // Only one lookup runs at a time, so that requests don't pile up at an unresponsive name server and an old result can't follow a newer
    // one.
    private void ListSeedsIfNeeded(Now now, Outbox outbox)
    {
        // A ready node resolves the seeds to find dead members that can be removed. A node that isn't ready resolves them to learn whether
        // it may start serving.
        if (_isListingSeeds || !(IsReady ? _droppedMembers.TryStartListing(now) : _joiner.MayServeAlone || _foundingGuard.IsWaiting))
            return;
        _isListingSeeds = true;
        outbox.Add(new ListSeeds());
    }
}
