using Microsoft.Extensions.Logging;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Tracks held outbox rows, which serve as the second copy of a workflow that only one node has stored. It decides when to submit them
/// again, which deletes them if the workflow has been replicated. They aren't submitted while the node with the first copy is down, because
/// another node would run the workflow again.
/// </summary>
internal sealed class HeldRowTracker(string outboxName, ILogger log)
{
    private const long RenewalMs = 120_000;
    private const long ReportedAfterMs = 30_000;
    private const long RetryMs = 10_000;

    // The time that a returning member is given to repair its replica.
    private const long RepairMs = 5_000;

    // The time for failure detection. A node that has just started may consider the storing node alive until its probes have failed.
    private const long DetectionMs = 60_000;

    private Dictionary<RowTag, long> _dueMsByTag = [];
    private long? _reportAtMs;
    private long _cancelsDueMs;
    private string? _connectedNode;
    private bool _isHolding;

    public string? Problem { get; private set; }

    /// <summary>The next time at which rows must be submitted again or reported, or null if nothing is pending.</summary>
    public long? DueMs => _dueMsByTag.Values.Select(static due => (long?)due).Append(Problem is null ? _reportAtMs : null).Min();

    public RowTag? FindDue(long nowMs) => _dueMsByTag.FirstOrDefault(entry => entry.Value <= nowMs).Key;

    public void Postpone(RowTag tag, long nowMs) => _dueMsByTag[tag] = nowMs + RetryMs;

    /// <summary>Schedules, renews or releases this cluster's held rows. Returns true if it changed any row.</summary>
    public async Task<bool> MaintainAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var now = table.NowMs;
        if (_connectedNode != view.Tag.Node)
        {
            _dueMsByTag.Clear();
            _cancelsDueMs = 0;
        }

        _connectedNode = view.Tag.Node;
        _dueMsByTag = groups.Select(static group => group.Tag!).Where(tag => view.CanReplicate(tag.Node)).ToDictionary(
            static tag => tag, tag => _dueMsByTag.GetValueOrDefault(tag, now + (tag.Node == view.Tag.Node ? RepairMs : DetectionMs)));
        _reportAtMs = groups.Min(static group => (long?)group.OldestMs) + ReportedAfterMs;
        Problem = _reportAtMs <= now ? Describe(view, groups) : null;
        if (groups.Count > 0 && !_isHolding) OutboxLog.Holding(log, outboxName);
        _isHolding = groups.Count > 0;
        var changed = await ReleaseCancelsAsync(table, view, groups, cancel).ConfigureAwait(false);
        foreach (var group in groups)
        {
            if (view.IsGone(group.Tag!.Node)) changed += await ReleaseAsync(table, view, group.Tag, cancel).ConfigureAwait(false);
            else if (now - group.RenewedMs >= RenewalMs) changed += await table.RenewAsync(group.Tag, cancel).ConfigureAwait(false);
        }

        return changed > 0;
    }

    // Cancellations don't wait for the storing node. Repeating a cancellation is harmless, whereas a node that is missing it would run the
    // job.
    private async Task<int> ReleaseCancelsAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var onOtherNodes = groups.FindAll(group => group.Tag!.Node != view.Tag.Node);
        if (onOtherNodes.Count == 0 || !view.IsCurrent || table.NowMs < _cancelsDueMs) return 0;
        // Without this delay, the relays on the two sides of a partition would pass the rows back and forth continuously.
        _cancelsDueMs = table.NowMs + RetryMs;
        var count = 0;
        foreach (var group in onOtherNodes) count += await table.ReleaseCancelsAsync(group.Tag!, view.Tag, cancel).ConfigureAwait(false);
        return count;
    }

    private async Task<int> ReleaseAsync(OutboxTable table, ClusterView view, RowTag tag, CancellationToken cancel)
    {
        var count = await table.AdoptAsync(tag, view.Tag, long.MaxValue, cancel).ConfigureAwait(false);
        if (count > 0) OutboxLog.Released(log, count, outboxName, tag.Node);
        return count;
    }

    private string Describe(ClusterView view, List<RowGroup> groups)
    {
        var nodes = string.Join(" or ", groups.Select(group => view.NameOf(group.Tag!.Node)).Distinct());
        var remedy = string.Join(", ", view.DownMemberNames) is { Length: > 0 } down
            ? $"Start {down} again, or use 'swim remove' for a member that is gone for good."
            : "They go once a second member has stored the work. If they stay, check the members with 'swim status'.";
        return $"The outbox of {outboxName} holds {groups.Sum(static group => group.Count)} row(s) as the second copy of work on {nodes}. "
            + remedy;
    }
}
