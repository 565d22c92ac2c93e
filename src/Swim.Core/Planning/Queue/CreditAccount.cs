using Swim.Core.Primitives;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// A planner's account with one life of one executor: the slots that it was promised, used and gave back. The counters only grow.
/// </summary>
internal sealed class CreditAccount(ulong epoch)
{
    // After so long without an answer it is not waited for.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMilliseconds(50);

    // A smaller demand may be told a little later: the queue is often empty for a moment.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // What was told is told again, in case it was lost: seldom where nothing is wanted.
    private static readonly TimeSpan RefreshWanting = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RefreshContent = TimeSpan.FromSeconds(5);

    private (int Demand, int Reserve, long Returned) _said;
    private long _saidTicks;
    private long _granted;
    private long _returned;
    private bool _isRecalled;
    private bool _isAwaited;

    /// <summary>The executor's boot counter.</summary>
    public ulong Epoch => epoch;

    /// <summary>How many executors are asked before this one; beyond all where it takes no tasks.</summary>
    public int Rank { get; set; } = int.MaxValue;

    /// <summary>True when the executor said something since <see cref="Settle"/>.</summary>
    public bool IsHeard { get; private set; }

    /// <summary>Slots that were used.</summary>
    public long Used { get; private set; }

    /// <summary>Slots set aside, to be used or let go later.</summary>
    public int Held { get; set; }

    /// <summary>Slots in hand.</summary>
    public int Available => (int)(_granted - Used - _returned) - Held;

    /// <summary>True when nothing is in hand, and the executor was told that nothing is wanted.</summary>
    public bool IsAtRest => Available == 0 && Held == 0 && _said is { Demand: 0, Reserve: 0 };

    /// <summary>True while the executor believes that tasks wait.</summary>
    public bool IsAsking => _said.Demand > 0;

    /// <summary>Uses a slot; gives the count of used ones, this one included, or 0 when there is none.</summary>
    public long TryUse() => Available > 0 ? ++Used : 0;

    /// <summary>The executor promises slots, or asks for those that are not needed.</summary>
    public void OnGrant(CreditGrant grant)
    {
        _granted = Math.Max(_granted, grant.Granted);
        _isRecalled |= grant.Recall;
        (_isAwaited, IsHeard) = (false, true);
    }

    /// <summary>True while the executor has not answered what it was asked for.</summary>
    public bool IsAwaited(Now now) => _isAwaited && now.Since(_saidTicks) < AnswerWithin;

    /// <summary>
    /// Gives back what is neither needed by <paramref name="waiting"/> tasks nor liked in reserve, and all that is in hand if the executor
    /// asked for it. Gives what to tell the executor; null when it knows enough. One of many that are asked is told again
    /// <paramref name="seldom"/> times less often.
    /// </summary>
    public CreditDemand? Settle(Now now, ulong plannerEpoch, int waiting, int reserve, int seldom)
    {
        IsHeard = false;
        var demand = waiting + Held;
        _returned += Math.Max(0, Available - (_isRecalled ? 0 : waiting + reserve));
        // A recall is answered also where there is nothing to give back: a word of ours may have been lost.
        if (!_isRecalled && !IsNews(now, demand, reserve) && !IsStale(now, waiting + reserve, seldom)) return null;
        (_said, _saidTicks, _isRecalled, _isAwaited) = ((demand, reserve, _returned), now.Ticks, false, waiting > 0);
        return new CreditDemand(plannerEpoch, epoch, demand, reserve, Used, _returned);
    }

    private bool IsStale(Now now, int wanted, int seldom) =>
        wanted > Available ? now.Since(_saidTicks) >= RefreshWanting * seldom : Available > 0 && now.Since(_saidTicks) >= RefreshContent;

    private bool IsNews(Now now, int demand, int reserve)
    {
        if (reserve != _said.Reserve || _returned != _said.Returned || demand > 2 * _said.Demand) return true;
        return demand != _said.Demand && (now.Since(_saidTicks) >= Pause || (demand < _said.Demand && Available > 0));
    }
}
