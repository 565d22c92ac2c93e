using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>What the names of the seeds stand for, and what discovery finds.</content>
public sealed partial class MembershipCore
{
    /// <summary>True once another member has answered this node.</summary>
    internal bool HasJoined => _exchange.HasJoined;

    /// <summary>The answer to <see cref="ListSeeds"/>; null where a name could not be resolved.</summary>
    public void OnSeedsListed(Now now, SeedList? list, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        _isListing = false;
        if (list is { IsOnlySelf: true } && _joining.MayServeAlone) BecomeReady(now, outbox);
        _founding.OnListed(list);
        _dropped.OnListed(list, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>The host has found members at these gRPC addresses. Each is called once.</summary>
    internal void OnDiscovered(Now now, IEnumerable<string> addresses, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        foreach (var address in addresses) _exchange.Begin(address, now, outbox);
        Finish(now, outbox);
    }

    /// <summary>The host has found that this node is the first of its cluster.</summary>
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

    // One at a time: a name server that does not answer must not pile up questions, nor an old answer follow a newer one.
    private void ListSeedsIfWanted(Now now, Outbox outbox)
    {
        if (_isListing || !(IsReady ? _dropped.TakeTurn(now) : _joining.MayServeAlone || _founding.IsWaiting)) return;
        _isListing = true;
        outbox.Add(new ListSeeds());
    }
}
