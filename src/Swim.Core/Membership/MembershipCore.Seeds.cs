using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>
/// This part resolves the seed names and handles the results of discovery. They determine when a new node is ready, and which dead
/// ephemeral members can be removed.
/// </content>
public sealed partial class MembershipCore
{
    /// <summary>True once another member has responded to this node.</summary>
    internal bool HasJoined => _exchange.HasJoined;

    /// <summary>Handles the result of <see cref="ListSeeds"/>. The list is null if a name couldn't be resolved.</summary>
    public void OnSeedsListed(Now now, SeedList? list, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _isListing = false;
        if (list is { IsOnlySelf: true } && _joining.MayServeAlone) BecomeReady(now, outbox);
        _founding.OnListed(list);
        _dropped.OnListed(list, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>Starts one push-pull with each gRPC address at which the host's discovery has found a member.</summary>
    internal void OnDiscovered(Now now, IEnumerable<string> addresses, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        foreach (var address in addresses) _exchange.Begin(address, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>Makes the node ready, because the host has determined that it is the first node of its cluster.</summary>
    internal void Bootstrap(Now now, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        BecomeReady(now, outbox);
        Finish(now, outbox);
    }

    private void OnGathered(Now now, Outbox outbox)
    {
        var wasWaiting = _founding.IsWaiting;
        if (_founding.MayServe(now)) BecomeReady(now, outbox);
        else if (!wasWaiting) ListSeedsIfWanted(now, outbox);
    }

    // Only one lookup runs at a time, so that requests don't pile up at an unresponsive name server and an old result can't follow a newer
    // one.
    private void ListSeedsIfWanted(Now now, Outbox outbox)
    {
        if (_isListing || !(IsReady ? _dropped.TakeTurn(now) : _joining.MayServeAlone || _founding.IsWaiting)) return;
        _isListing = true;
        outbox.Add(new ListSeeds());
    }
}
