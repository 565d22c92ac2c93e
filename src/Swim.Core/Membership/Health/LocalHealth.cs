namespace Swim.Core.Membership;

/// <summary>
/// The local health multiplier of Lifeguard (Dadgar, Phillips, Currey 2018, section IV.A), which keeps a slow node from suspecting healthy
/// peers. The score ranges from 0, for a healthy node, to <paramref name="scoreMax"/>. Probe timeouts and the probe interval are multiplied
/// by the score plus 1. It is used only by the membership loop.
/// </summary>
internal sealed class LocalHealth(int scoreMax)
{
    /// <summary>The current score, which is 0 if there is no sign of a local problem.</summary>
    public int Score { get; private set; }

    /// <summary>Lowers the score, because a probe was answered directly or through a helper.</summary>
    public void Improve() => Score = Math.Max(0, Score - 1);

    /// <summary>Raises the score, because a probe failed, a helper didn't respond, or this node had to refute a suspicion.</summary>
    public void Worsen() => Score = Math.Min(scoreMax, Score + 1);

    /// <summary>Returns <paramref name="time"/> scaled by the current score.</summary>
    public TimeSpan Scale(TimeSpan time) => time * (1 + Score);
}
