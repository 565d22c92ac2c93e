using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Specifies how a node treats a message from another node, depending on how far the message's timestamp is ahead of the local wall clock.
/// </summary>
internal enum SkewVerdict : byte
{
    /// <summary>The timestamp is within the allowed clock skew, so the clock advances to it.</summary>
    Accept,

    /// <summary>
    /// The timestamp is ahead by more than <see cref="HybridLogicalClock.AcceptAheadMs"/>. The caller keeps the message until the wall
    /// clock has caught up.
    /// </summary>
    Hold,

    /// <summary>
    /// The timestamp is ahead by more than <see cref="HybridLogicalClock.HoldAheadMs"/>. The caller rejects the message, and the clock
    /// doesn't move.
    /// </summary>
    Refuse,
}

/// <summary>
/// A node's hybrid logical clock (Kulkarni et al. 2014, figure 5), which issues the timestamps of the node's writes. The timestamps stay
/// close to the wall clock, and never contradict cause and effect even if the nodes' clocks differ.
/// </summary>
/// <remarks>
/// The clock stores the greatest timestamp that it has issued or accepted, and updates that value as follows:
/// <list type="number">
/// <item>For a local write, <c>Tick</c> issues the wall-clock time with a counter of zero if that is greater than the stored value.
/// Otherwise, it issues the stored value plus one.</item>
/// <item>For a remote timestamp, <c>Witness</c> raises the stored value to that timestamp, unless the timestamp is too far ahead of the
/// wall clock.</item>
/// </list>
/// <para>The clock obeys these laws:</para>
/// <list type="bullet">
/// <item>Monotonicity: a new timestamp is greater than every timestamp that the clock has issued or accepted, even if the wall clock goes
/// back.</item>
/// <item>Causality: a write that a node makes after it has accepted another write has the greater timestamp.</item>
/// <item>Bounded drift: a faulty remote clock can move this clock at most <c>AcceptAheadMs</c> ahead of the wall clock.</item>
/// </list>
/// </remarks>
internal sealed class HybridLogicalClock(HlcTimestamp last = default)
{
    /// <summary>How far a remote timestamp can be ahead of the wall clock and still be accepted: 500 ms.</summary>
    public const long AcceptAheadMs = 500;

    /// <summary>How far a remote timestamp can be ahead of the wall clock and still be deferred instead of rejected: 10 seconds.</summary>
    public const long HoldAheadMs = 10_000;

    /// <summary>The greatest timestamp that the clock has issued or accepted.</summary>
    public HlcTimestamp Last { get; private set; } = last;

    /// <summary>How far <see cref="Bound"/> moves ahead of a timestamp that has passed it: 5 seconds.</summary>
    public const long BoundAheadMs = 5_000;

    /// <summary>
    /// An upper bound of all timestamps that this clock has issued. Every log record stores the bound, so a node that can't read its last
    /// records still knows how late their timestamps may have been.
    /// </summary>
    public HlcTimestamp Bound { get; private set; }

    /// <summary>Issues a new timestamp, which is greater than every timestamp that the clock has issued or accepted.</summary>
    public HlcTimestamp Tick(Now now)
    {
        var wall = HlcTimestamp.From(now.WallMs, 0);
        var previous = Last;
        Last = wall > Last ? wall : Last.Next();
        if (Last > Bound) Bound = HlcTimestamp.From(Last.PhysicalMs + BoundAheadMs, 0);
        if (Assertions.Enabled)
        {
            Assertions.Check(Last > previous, "a new timestamp is later than all earlier timestamps");
            Assertions.Check(
                Last >= wall && Last <= Bound,
                "a new timestamp lies between the wall clock and the bound that the log stores");
        }

        return Last;
    }

    /// <summary>
    /// Observes a remote timestamp, so that later local timestamps are greater. The clock moves only if the result is
    /// <see cref="SkewVerdict.Accept"/>.
    /// </summary>
    public SkewVerdict Witness(Now now, HlcTimestamp remote)
    {
        var verdict = Classify(now, remote);
        if (verdict == SkewVerdict.Accept && remote > Last) Last = remote;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                verdict != SkewVerdict.Accept || Last.Next() > remote,
                "the next timestamp is later than every timestamp that the clock has accepted");
        }

        return verdict;
    }

    /// <summary>Returns the result that <see cref="Witness"/> would return, without moving the clock.</summary>
    public static SkewVerdict Classify(Now now, HlcTimestamp remote) => (remote.PhysicalMs - now.WallMs) switch
    {
        <= AcceptAheadMs => SkewVerdict.Accept,
        <= HoldAheadMs => SkewVerdict.Hold,
        _ => SkewVerdict.Refuse,
    };

    /// <summary>
    /// Returns the wall-clock time of an event that has just received this timestamp. That is the timestamp's own time, unless a wrong
    /// clock has left the timestamps in the future.
    /// </summary>
    internal static long WallTimeOf(Now now, HlcTimestamp timestamp) =>
        Classify(now, timestamp) == SkewVerdict.Accept ? timestamp.PhysicalMs : now.WallMs;

    /// <summary>
    /// Moves the clock back. Only offline restamping may call this method, after it has replaced every timestamp later than
    /// <paramref name="latest"/>.
    /// </summary>
    internal void SetBack(HlcTimestamp latest) => Last = Bound = latest;

    /// <summary>Advances the clock to at least a timestamp that recovery has found in this node's own log.</summary>
    public void Restore(HlcTimestamp durable)
    {
        if (durable > Last) Last = durable;
    }

    /// <summary>Raises <see cref="Bound"/> to a value that this node wrote to its log before it restarted.</summary>
    public void RestoreBound(HlcTimestamp bound)
    {
        if (bound > Bound) Bound = bound;
    }

    /// <summary>
    /// Advances the clock to <see cref="Bound"/>. A node calls this method if its log is damaged, because the lost records may contain
    /// timestamps that it has issued.
    /// </summary>
    public void SkipToBound() => Restore(Bound);
}
