using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>
/// Protects a node from overload by rejecting a submission that would wait too long. It estimates the wait from the number of submissions
/// in progress and the rate of replies in the last two seconds. The real node and the simulator both call it before they pass a submission
/// to the core.
/// </summary>
internal sealed class AdmissionController(long bytesMax = AdmissionController.BytesMax)
{
    /// <summary>The number of submissions that may wait, however slow the replies are.</summary>
    public const int AlwaysAdmitted = 64;

    /// <summary>
    /// The number of submissions that may wait as long as none has waited long. An idle node has no useful rate to estimate from.
    /// </summary>
    public const int BurstMax = 5_000;

    /// <summary>The default limit for the total size of the waiting submissions.</summary>
    public const long BytesMax = 256L << 20;
    private const int SlotCount = 8;
    private const long SlotTicks = 250 * Now.TicksPerMs;

    /// <summary>The longest acceptable wait, which is half of the time that an owner has to reply.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(2_500);

    private readonly LinkedList<(long SinceTicks, long Bytes)> _waiting = new();

    // A ring buffer with the number of replies in each recent time slot.
    private readonly int[] _repliesBySlot = new int[SlotCount];
    private long _currentSlot;
    private long _waitingBytes;

    /// <summary>Returns a ticket to pass to <see cref="Leave"/>, or null if the submission is rejected.</summary>
    public LinkedListNode<(long SinceTicks, long Bytes)>? Enter(Now now, long bytes, out TimeSpan retryAfter)
    {
        AdvanceTo(now.Ticks / SlotTicks);
        var perSecond = _repliesBySlot.Sum() / TimeSpan.FromTicks(((SlotCount - 1) * SlotTicks) + (now.Ticks % SlotTicks)).TotalSeconds;
        var isSlow = _waiting.First is { } oldest && now.Since(oldest.Value.SinceTicks) > WaitMax / 2;
        var isFull = _waiting.Count >= Math.Max(isSlow ? AlwaysAdmitted : BurstMax, perSecond * WaitMax.TotalSeconds)
            || (_waiting.Count > 0 && _waitingBytes + bytes > bytesMax);
        retryAfter = isFull ? TimeSpan.FromSeconds(Math.Clamp(_waiting.Count / perSecond, 1, 5)) : TimeSpan.Zero;
        if (isFull) return null;
        _waitingBytes += bytes;
        return _waiting.AddLast((now.Ticks, bytes));
    }

    /// <summary>
    /// Ends a submission's wait. Only a submission for which <c>isAnswered</c> is true counts toward the rate of replies.
    /// </summary>
    public void Leave(Now now, LinkedListNode<(long SinceTicks, long Bytes)> ticket, bool isAnswered)
    {
        _waiting.Remove(ticket);
        _waitingBytes -= ticket.Value.Bytes;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _waitingBytes >= 0 && (_waiting.Count > 0 || _waitingBytes == 0),
                "the waiting bytes are those of the waiting submissions");
        }

        AdvanceTo(now.Ticks / SlotTicks);
        if (isAnswered) _repliesBySlot[_currentSlot % SlotCount]++;
    }

    private void AdvanceTo(long slot)
    {
        for (var expired = Math.Min(slot - _currentSlot, SlotCount); expired > 0; expired--)
            _repliesBySlot[(slot - expired + 1) % SlotCount] = 0;
        _currentSlot = Math.Max(_currentSlot, slot);
    }
}
