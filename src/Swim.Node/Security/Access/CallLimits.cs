using System.Threading.RateLimiting;
using Grpc.Core;

namespace Swim.Node.Security.Access;

/// <summary>
/// Limits the rate and the concurrency of calls to this node: per token, and per address for callers that haven't authenticated. A call
/// that exceeds a limit is rejected instead of queued.
/// </summary>
internal sealed class CallLimits : IDisposable
{
    public const int CallsMax = 512, WatchesMax = 100;
    public const int StrangerCallsMax = 64, StrangerPerSecond = 200, HandshakesMax = 128;
    private readonly List<IDisposable> _owned = [];
    private readonly PartitionedRateLimiter<string> _rate, _calls, _watches, _strangers, _handshakes;
    private readonly int _perSecond;

    public CallLimits(int perSecond)
    {
        _perSecond = perSecond;
        _rate = Rate(perSecond);
        (_calls, _watches) = (AtOnce(CallsMax, _rate), AtOnce(WatchesMax, _rate));
        (_strangers, _handshakes) = (AtOnce(StrangerCallsMax, Rate(StrangerPerSecond)), AtOnce(HandshakesMax, Rate(StrangerPerSecond)));
    }

    /// <summary>
    /// Acquires a permit for a TLS handshake. The limit is per address, because a few stalled handshakes could otherwise keep every client
    /// out.
    /// </summary>
    public RateLimitLease EnterHandshake(string address) => _handshakes.AttemptAcquire(address);

    /// <summary>Acquires a permit for a call. Returns null for another node, which has no limits.</summary>
    public RateLimitLease? Enter(ApiCall call) => call switch
    {
        { Doubt: not null } => _strangers.AttemptAcquire(call.Address),
        { Token: { } token } => (call.Rule.IsWatch ? _watches : _calls).AttemptAcquire(token.IdText),
        _ => null,
    };

    /// <summary>Counts one more call toward a token's rate limit. Returns false if the limit has been reached.</summary>
    public bool TrySpend(Client.Security.ClusterToken token)
    {
        using var lease = _rate.AttemptAcquire(token.IdText);
        return lease.IsAcquired;
    }

    public Denial DenialOf(ApiCall call)
    {
        var limit = call.Doubt is null
            ? $"A token may make {_perSecond} calls a second on this node, and have {CallsMax} calls and {WatchesMax} watches open."
            : $"Without a valid token an address may make {StrangerPerSecond} calls a second, and have {StrangerCallsMax} open.";
        return new(
            StatusCode.ResourceExhausted, "RATE_LIMITED", $"{limit} Try again in a second.")
        { RetryAfter = TimeSpan.FromSeconds(1) };
    }

    public void Dispose() => _owned.ForEach(static limiter => limiter.Dispose());

    private PartitionedRateLimiter<string> Rate(int perSecond) => Own(key => RateLimitPartition.GetTokenBucketLimiter(
        key, _ => new() { TokenLimit = 2 * perSecond, TokensPerPeriod = perSecond, ReplenishmentPeriod = TimeSpan.FromSeconds(1) }));

    private PartitionedRateLimiter<string> AtOnce(int most, PartitionedRateLimiter<string> rate) => PartitionedRateLimiter.CreateChained(
        Own(key => RateLimitPartition.GetConcurrencyLimiter(key, _ => new() { PermitLimit = most })), rate);

    // The framework removes a partition that has been idle for ten seconds.
    private PartitionedRateLimiter<string> Own(Func<string, RateLimitPartition<string>> partition)
    {
        var limiter = PartitionedRateLimiter.Create(partition);
        _owned.Add(limiter);
        return limiter;
    }
}
