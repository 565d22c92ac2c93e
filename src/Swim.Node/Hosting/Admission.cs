using Swim.Core.Primitives;

namespace Swim.Node.Hosting;

/// <summary>
/// Refuses a submission that would wait too long for its answer, so that those which were accepted get theirs. How long one would wait follows
/// from how many wait and how many were answered lately, wherever the time goes: this node's loop, its disk or the owners. Of any thread.
/// </summary>
internal sealed class Admission(long bytesMax = Admission.BytesMax)
{
    /// <summary>A submission is refused where its answer would take longer: 2.5 s, half of what an owner has time for.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(2_500);

    /// <summary>So many may wait however slow the answers are: 64.</summary>
    public const int Always = 64;

    /// <summary>So many may wait as long as nobody waits for long, whatever the rate was: it says nothing of a node that had little to do. 5,000.</summary>
    public const int Burst = 5_000;

    /// <summary>What waiting documents may have together, beside the one that comes: 256 MiB, on a small node less.</summary>
    public const long BytesMax = 256L << 20;

    private static readonly TimeSpan ComeBackMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ComeBackMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Queue<Place> _places = new();
    private readonly AnswerRate _rate = new();
    private int _waiting;
    private long _bytes;

    /// <summary>
    /// A place for one submission, to be left when it was answered or given up; null where it would wait too long, and then <paramref name="comeBack"/> says
    /// when to try again.
    /// </summary>
    public Place? Enter(Now now, long bytes, out TimeSpan comeBack)
    {
        lock (_gate)
        {
            while (_places.TryPeek(out var first) && first.HasLeft) _places.Dequeue();
            var perSecond = _rate.At(now);
            comeBack = TimeSpan.Zero;
            if (_waiting >= MostAt(now, perSecond) || (_waiting > 0 && _bytes + bytes > bytesMax))
            {
                comeBack = TimeFor(_waiting, perSecond);
                return null;
            }

            var place = new Place(now.Ticks, bytes);
            _places.Enqueue(place);
            (_waiting, _bytes) = (_waiting + 1, _bytes + bytes);
            return place;
        }
    }

    /// <summary>The submission was answered, or nobody waits for it any more.</summary>
    public void Leave(Now now, Place place, bool isAnswered)
    {
        lock (_gate)
        {
            place.HasLeft = true;
            (_waiting, _bytes) = (_waiting - 1, _bytes - place.Bytes);
            if (isAnswered) _rate.Count(now);
        }
    }

    private double MostAt(Now now, double perSecond)
    {
        var isSlow = _places.TryPeek(out var oldest) && now.Since(oldest.SinceTicks) > WaitMax / 2;
        return Math.Max(isSlow ? Always : Burst, perSecond * WaitMax.TotalSeconds);
    }

    private static TimeSpan TimeFor(int waiting, double perSecond) =>
        perSecond * ComeBackMax.TotalSeconds <= waiting ? ComeBackMax : TimeSpan.FromSeconds(Math.Max(ComeBackMin.TotalSeconds, waiting / perSecond));

    /// <summary>One submission that waits for its answer.</summary>
    internal sealed class Place(long sinceTicks, long bytes)
    {
        public long SinceTicks => sinceTicks;
        public long Bytes => bytes;
        public bool HasLeft { get; set; }
    }
}
