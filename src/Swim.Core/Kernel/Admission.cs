using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>
/// Protects a node from overload by rejecting a submission that would wait too long. It estimates the wait from the number of submissions
/// in progress and the rate of replies in the last two seconds. The real node and the simulator both call it before they pass a submission
/// to the core.
/// </summary>
internal sealed class Admission(long bytesMax = Admission.BytesMax)
{
    /// <summary>The number of submissions that may wait, however slow the replies are.</summary>
    public const int Always = 64;

    /// <summary>
    /// The number of submissions that may wait as long as none has waited long. An idle node has no useful rate to estimate from.
    /// </summary>
    public const int Burst = 5_000;
    public const long BytesMax = 256L << 20;
    private const int Slots = 8;
    private const long SlotTicks = 250 * Now.TicksPerMs;

    /// <summary>The longest acceptable wait, which is half of the time that an owner has to reply.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(2_500);

    private readonly LinkedList<(long SinceTicks, long Bytes)> _waiting = new();

    // A ring buffer with the number of replies in each recent time slot.
    private readonly int[] _answers = new int[Slots];
    private long _slot;
    private long _bytes;

    /// <summary>Returns a ticket to pass to <see cref="Leave"/>, or null if the submission is rejected.</summary>
    public LinkedListNode<(long SinceTicks, long Bytes)>? Enter(Now now, long bytes, out TimeSpan retryAfter)
    {
        AdvanceTo(now.Ticks / SlotTicks);
        var perSecond = _answers.Sum() / TimeSpan.FromTicks(((Slots - 1) * SlotTicks) + (now.Ticks % SlotTicks)).TotalSeconds;
        var isSlow = _waiting.First is { } oldest && now.Since(oldest.Value.SinceTicks) > WaitMax / 2;
        var isFull = _waiting.Count >= Math.Max(isSlow ? Always : Burst, perSecond * WaitMax.TotalSeconds)
            || (_waiting.Count > 0 && _bytes + bytes > bytesMax);
        retryAfter = isFull ? TimeSpan.FromSeconds(Math.Clamp(_waiting.Count / perSecond, 1, 5)) : TimeSpan.Zero;
        if (isFull) return null;
        _bytes += bytes;
        return _waiting.AddLast((now.Ticks, bytes));
    }

    public void Leave(Now now, LinkedListNode<(long SinceTicks, long Bytes)> place, bool isAnswered)
    {
        _waiting.Remove(place);
        _bytes -= place.Value.Bytes;
        if (Assertions.Enabled)
            Assertions.Check(_bytes >= 0 && (_waiting.Count > 0 || _bytes == 0), "the waiting bytes are those of the waiting submissions");
        AdvanceTo(now.Ticks / SlotTicks);
        if (isAnswered) _answers[_slot % Slots]++;
    }

    private void AdvanceTo(long slot)
    {
        for (var expired = Math.Min(slot - _slot, Slots); expired > 0; expired--) _answers[(slot - expired + 1) % Slots] = 0;
        _slot = Math.Max(_slot, slot);
    }
}
