using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Counts this planner's open workflows and queued tasks in each namespace. For a namespace with limits, it reports the counts to the node
/// that enforces those limits, soon after each change and once a second. The host gets the backlog of every namespace, for its
/// statistics.
/// </summary>
internal sealed class NamespaceUsageReporter(TurnContext turn, CellStore store)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<string, Usage> _usageByNamespace = new(StringComparer.Ordinal);

    public void Add(string @namespace, int workflows, int queued, WorkflowId? newWorkflow = null)
    {
        if (workflows == 0 && queued == 0 && newWorkflow is null) return;
        if (!_usageByNamespace.TryGetValue(@namespace, out var usage)) _usageByNamespace[@namespace] = usage = new Usage();
        (usage.Workflows, usage.Queued, usage.DueTicks) = (usage.Workflows + workflows, usage.Queued + queued, long.MinValue);
        if (newWorkflow is { } id) usage.NewWorkflows.Add(id);
    }

    /// <summary>Sends the reports that are due.</summary>
    public void OnTick()
    {
        foreach (var (name, usage) in _usageByNamespace.Where(entry => entry.Value.DueTicks <= turn.Now.Ticks).ToList())
        {
            if (store.System.Limits.ContainsKey(name)) Report(name, usage);
            if (turn.Settings.ReportsStatistics && usage.Queued > 0)
                turn.Outbox.Notify(new BacklogSample(name, turn.Now.WallMs, usage.Queued));
            usage.NewWorkflows.Clear();
            usage.DueTicks = turn.Now.After(Period);
            if (usage is { Workflows: 0, Queued: 0 }) _usageByNamespace.Remove(name);
        }
    }

    // The report goes to several owners, so that the next one knows the counts if the first fails.
    private void Report(string name, Usage usage)
    {
        var report = new UsageReport(name, new NamespaceUse(usage.Workflows, usage.Queued), [.. usage.NewWorkflows]);
        foreach (var owner in turn.Placement.ActingOwners(NamespaceLimits.BucketOf(name)).Take(3)) turn.Send(owner, report);
    }

    private sealed class Usage
    {
        public long Workflows { get; set; }

        public long Queued { get; set; }

        public long DueTicks { get; set; }

        /// <summary>The top-level workflows that this planner has first seen since the last report.</summary>
        public List<WorkflowId> NewWorkflows { get; } = [];
    }
}
