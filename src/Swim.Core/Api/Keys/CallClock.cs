using Swim.Core.Contract;

namespace Swim.Core.Api;

/// <summary>
/// Compares the times in call IDs, which come from the callers' clocks, with this node's time. All results are in microseconds.
/// </summary>
/// <remarks>
/// There are two times, which differ only after the machines' clocks were set back. The cluster's time then follows the step gradually,
/// whereas callers see it immediately.
/// </remarks>
/// <param name="WallMs">The cluster's time.</param>
/// <param name="SetBackMs">How far the machines' clocks are behind the cluster's time, because they were set back.</param>
internal readonly record struct CallClock(long WallMs, long SetBackMs)
{
    /// <summary>How far a caller's clock may be ahead. A call from further ahead would outrank calls that are yet to be made.</summary>
    public const long SkewUsMax = 500 * CallId.UsPerMs;

    // No call is accepted this far ahead. If such a call is stored, the clock must have been set back since.
    private const long ImplausibleUs = 4 * SkewUsMax;

    private long ClusterUs => WallMs * CallId.UsPerMs;

    private long CallersUs => (WallMs - SetBackMs) * CallId.UsPerMs;

    /// <summary>Returns false for a time that is too far ahead to have come from a correct clock.</summary>
    public bool IsPlausible(long unixUs) => unixUs <= CallersUs + ImplausibleUs;

    /// <summary>
    /// Returns how long the call must wait until its time has come, or 0. A call may always follow the key's latest call closely, or an ID
    /// from <see cref="Reissue"/> could be rejected in turn.
    /// </summary>
    public long AheadUsOf(CallId call, long latestUs) =>
        Math.Max(0, call.UnixUs - Math.Max(ClusterUs + SkewUsMax, latestUs + CallId.UsPerMs));

    /// <summary>
    /// Returns true if the key's latest call was made before the clock was set back, and <paramref name="call"/> afterward. Their times
    /// then have the wrong order.
    /// </summary>
    public bool WasSetBackBetween(long latestUs, CallId call)
    {
        // Without a known step, such as one during a restart, only an implausible time is evidence for it.
        var isLatestInFuture = SetBackMs > 0 ? IsAheadOfCallers(latestUs) : !IsPlausible(latestUs);
        return isLatestInFuture && !IsAheadOfCallers(call.UnixUs);
    }

    /// <summary>Returns the ID with the current time, or with the first time after the key's latest call if that is later.</summary>
    public CallId Reissue(CallId call, long latestUs) => call with { UnixUs = Math.Max(CallersUs, latestUs + 1) };

    private bool IsAheadOfCallers(long unixUs) => unixUs > CallersUs + SkewUsMax;
}
