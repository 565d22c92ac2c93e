namespace Swim.Core.Membership;

/// <summary>
/// Estimates packet loss from this node's probes. A probe counts as a loss if its first ping went unanswered although the target was up.
/// The estimate is a moving average over about 32 probes. While it is high, the failure detector uses more helpers and longer suspicions.
/// It is used only by the membership loop.
/// </summary>
internal sealed class LossMeter
{
    private const int Weight = 32;
    private const int Million = 1_000_000;

    private int _unansweredPerMillion;

    /// <summary>
    /// The number of lost packets per 1,000. A ping and its ack are two packets, so this is about half the rate of unanswered pings.
    /// </summary>
    public int PerMille => _unansweredPerMillion / 2000;

    /// <summary>Records a probe that was answered. <paramref name="isLost"/> is true if its first ping wasn't.</summary>
    public void OnProbe(bool isLost) => _unansweredPerMillion += ((isLost ? Million : 0) - _unansweredPerMillion) / Weight;

    /// <summary>Corrects the estimate when the ack to a ping that was counted as lost arrives after all.</summary>
    public void OnLateAck() => _unansweredPerMillion = Math.Max(0, _unansweredPerMillion - Million / Weight);
}
