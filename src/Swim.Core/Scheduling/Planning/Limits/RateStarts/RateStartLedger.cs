using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The attempts that this node knows to have started under rate limits with long periods, and that still count. A node keeps the starts
/// that it planned, those of the limits that it owns, and the copies that other nodes have sent it. A handover also adds starts with short
/// periods. Design: docs/internals/execution.md.
/// </summary>
internal sealed class RateStartLedger
{
    /// <summary>The maximum number of starts. A limit's owner counts any further starts as leases, which aren't stored.</summary>
    public const int CountMax = 250_000;

    // A shorter period has mostly passed by the time that a node has restarted.
    private static readonly TimeSpan PeriodMin = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LimitKey, RateCount> _counts = [];
    private readonly PriorityQueue<RateStart, long> _expiries = new();

    public int Count => _expiries.Count;

    public IEnumerable<RateCount> Counts => _counts.Values;

    /// <summary>Returns true if the message reports a start that belongs in a ledger.</summary>
    public static bool Keeps(PermitAsk ask) => ask.Step == PermitStep.Hold && IsLong(ask.Id.Key) && ask.Left > TimeSpan.Zero;

    /// <summary>Returns true if the limit's period is so long that its starts are stored and copied.</summary>
    public static bool IsLong(LimitKey key) => key.Period >= PeriodMin;

    public RateCount? Find(LimitKey key) => _counts.GetValueOrDefault(key);

    public int CountOf(LimitKey key) => Find(key)?.Starts.Count ?? 0;

    public bool Contains(PermitId id) => Find(id.Key)?.Starts.ContainsKey((id.Attempt, id.Ticket)) == true;

    /// <summary>
    /// Adds a start that counts for <paramref name="left"/>, but for no more than one period. Returns null if the start is already known,
    /// or the ledger is full.
    /// </summary>
    public RateStart? TryAdd(Now now, PermitId id, int max, TimeSpan left)
    {
        if (Count >= CountMax || Contains(id)) return null;
        var count = Find(id.Key) ?? (_counts[id.Key] = new RateCount(id.Key));
        var start = new RateStart(count, id.Attempt, id.Ticket, now.After(left < id.Key.Period ? left : id.Key.Period));
        count.Max = max;
        count.Starts.Add((id.Attempt, id.Ticket), start);
        _expiries.Enqueue(start, start.UntilTicks);
        return start;
    }

    /// <summary>Removes one start that no longer counts, and returns its limit. Returns null if there is none.</summary>
    public LimitKey? TakeExpired(Now now)
    {
        if (!_expiries.TryPeek(out _, out var ticks) || ticks > now.Ticks) return null;
        var start = _expiries.Dequeue();
        start.Limit.Starts.Remove((start.Attempt, start.Ticket));
        if (start.Limit.Starts.Count == 0) _counts.Remove(start.Limit.Key);
        return start.Limit.Key;
    }
}

/// <summary>The starts that count against one rate limit.</summary>
internal sealed class RateCount(LimitKey key)
{
    public LimitKey Key => key;

    /// <summary>The limit's maximum at the latest start. It is only displayed, because each request brings its own maximum.</summary>
    public int Max { get; set; }

    /// <summary>The key as it is displayed, or null if the starts come from a file or another node, which don't say that.</summary>
    public string? ShownKey { get; set; }

    public Dictionary<(AttemptId Attempt, ulong Ticket), RateStart> Starts { get; } = [];

    /// <summary>The node that this node last chose to have a copy of the starts, or null until it has chosen.</summary>
    public (NodeId Node, ulong Epoch)? CopiedTo { get; set; }
}

/// <summary>One start of an attempt, which counts against its limit until <c>UntilTicks</c>.</summary>
internal sealed record RateStart(RateCount Limit, AttemptId Attempt, ulong Ticket, long UntilTicks)
{
    public PermitId Id => new(Limit.Key, Attempt, Ticket);
}
