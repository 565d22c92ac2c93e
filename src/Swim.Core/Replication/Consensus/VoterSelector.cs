using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Selects the owners that get a vote request or a quorum check. Usually those are only the quorum that has just been sent the writes. The
/// choice affects how soon a quorum answers, but not what counts as one.
/// </summary>
internal sealed class VoterSelector(TurnContext turn, VoterCatchUp catchUp, Pusher pusher)
{
    private static readonly TimeSpan AskAllDuration = TimeSpan.FromSeconds(10);

    private long _askAllUntilTicks = long.MinValue;

    /// <summary>Records that a request must be repeated. Some owner may be unable to answer, so all are asked for a while.</summary>
    public void OnRequestLate() => _askAllUntilTicks = turn.Now.After(AskAllDuration);

    public bool MustAsk(NodeId owner, int bucket) =>
        turn.Now.Ticks < _askAllUntilTicks || !catchUp.IsDone || pusher.IsInQuorum(owner, bucket);

    /// <summary>
    /// Sends the owner any deferred writes of these buckets, because a request must arrive behind the writes that it names.
    /// </summary>
    public void PrepareToAsk(NodeId owner, IEnumerable<int> buckets) => pusher.Flush(owner, buckets);
}
