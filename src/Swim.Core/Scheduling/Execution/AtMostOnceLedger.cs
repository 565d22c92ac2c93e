using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>
/// Remembers the attempts of <c>at_most_once</c> tasks that were dispatched to this process. A planner that was cut off repeats its
/// dispatches when it returns, long after the executor has forgotten ordinary attempts.
/// </summary>
internal sealed class AtMostOnceLedger
{
    public const int RememberedMax = 16_384;

    private readonly HashSet<AttemptId> _seen = [];
    private readonly PriorityQueue<AttemptId, ulong> _byToken = new();

    // Every attempt that was forgotten has at most this token.
    private ulong _forgottenToken;

    /// <summary>Records an attempt. Returns false if it has been recorded before, or is too old to tell.</summary>
    public bool TryAdd(AttemptId attempt)
    {
        if (attempt.Token <= _forgottenToken || !_seen.Add(attempt)) return false;
        _byToken.Enqueue(attempt, attempt.Token);
        if (_seen.Count > RememberedMax && _byToken.TryDequeue(out var oldest, out _forgottenToken)) _seen.Remove(oldest);
        return true;
    }
}
