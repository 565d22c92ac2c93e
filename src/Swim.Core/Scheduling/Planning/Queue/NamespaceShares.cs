using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// Counts this planner's open workflows and queued tasks in each namespace. For a namespace with limits, it reports the counts to the node
/// that enforces those limits, soon after each change and once a second.
/// </summary>
internal sealed class NamespaceShares(ReplicaCall call, CellStore store)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<string, Share> _shares = new(StringComparer.Ordinal);

    public void Add(string @namespace, int workflows, int queued, WorkflowId? counted = null)
    {
        if (workflows == 0 && queued == 0 && counted is null) return;
        if (!_shares.TryGetValue(@namespace, out var share)) _shares[@namespace] = share = new Share();
        (share.Workflows, share.Queued, share.DueTicks) = (share.Workflows + workflows, share.Queued + queued, long.MinValue);
        if (counted is { } id) share.Counted.Add(id);
    }

    /// <summary>Sends the reports that are due.</summary>
    public void Tend()
    {
        foreach (var (name, share) in _shares.Where(one => one.Value.DueTicks <= call.Now.Ticks).ToList())
        {
            if (store.System.Limits.ContainsKey(name)) Report(name, share);
            share.Counted.Clear();
            share.DueTicks = call.Now.After(Period);
            if (share is { Workflows: 0, Queued: 0 }) _shares.Remove(name);
        }
    }

    // The report goes to several owners, so that the next one knows the counts if the first fails.
    private void Report(string name, Share share)
    {
        var report = new UsageReport(name, new NamespaceUse(share.Workflows, share.Queued), [.. share.Counted]);
        var owners = call.Placement.ActingOwners(NamespaceLimits.BucketOf(name));
        foreach (var owner in owners.Where(owner => call.Placement.LevelOf(owner) >= NamespaceLimits.Level).Take(3))
            call.Send(owner, report);
    }

    private sealed class Share
    {
        public long Workflows { get; set; }

        public long Queued { get; set; }

        public long DueTicks { get; set; }

        public List<WorkflowId> Counted { get; } = [];
    }
}
