using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Periodically finds the decisions that have waited for a quorum check for more than five seconds. A check normally takes one round trip,
/// so these need an operator's attention. The result feeds the node's health and the lists, and a notice is logged at most once an hour.
/// </summary>
internal sealed class HeldWorkMonitor(TurnContext turn, CellStore store, HeldDecisions holds, HeldDecisionText text)
{
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ScanPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    // The period grows with the number of decisions, so that scanning takes a fixed share of the time.
    private static readonly TimeSpan PeriodPerDecision = TimeSpan.FromMicroseconds(50);

    private HeldWorkHealth _decisions;
    private HashSet<WorkflowId>? _stuck;
    private long _nextScanTicks = long.MinValue;
    private long _nextNoticeTicks = long.MinValue;

    public HeldWorkHealth Health => turn.Minority is { Description: var minority }
        ? new(_decisions.Decisions, _decisions.Report is { } report ? $"{minority} {report}" : minority) { Minority = minority }
        : _decisions;

    /// <summary>True if <see cref="IsStuck"/> may return true for any workflow.</summary>
    public bool HasStuck => _stuck is not null;

    /// <summary>Returns true if the last scan found a decision of the workflow, or of one of its children or compensations.</summary>
    public bool IsStuck(WorkflowId workflow) => _stuck?.Contains(workflow) == true;

    public void OnTick()
    {
        if (turn.Now.Ticks < _nextScanTicks) return;
        var overdue = holds.Pending.Where(decision => turn.Now.Since(decision.SinceTicks) > StuckAfter).ToList();
        _nextScanTicks = turn.Now.After(ScanPeriod + (overdue.Count * PeriodPerDecision));
        _stuck = overdue.Count == 0 ? null : WorkflowsOf(overdue);
        _decisions = overdue.Count == 0 ? default : Report(overdue);
    }

    private HashSet<WorkflowId> WorkflowsOf(List<HeldDecision> decisions)
    {
        var workflows = new HashSet<WorkflowId>();
        foreach (var decision in decisions)
        {
            var cells = store.Find(decision.Subject.Workflow);
            while (cells is not null && workflows.Add(cells.Id)) cells = cells.Parent;
        }

        return workflows;
    }

    private HeldWorkHealth Report(List<HeldDecision> overdue)
    {
        var oldest = overdue.MinBy(static decision => (decision.SinceTicks, decision.Subject.Workflow))!;
        var workflow = store.Find(oldest.Subject.Workflow)?.RootId ?? oldest.Subject.Workflow;
        var reason = text.Describe(oldest);
        if (turn.Now.Ticks >= _nextNoticeTicks)
        {
            _nextNoticeTicks = turn.Now.After(NoticePeriod);
            turn.Outbox.Notify(new WorkHeld(overdue.Count, workflow, reason));
        }

        // The description of a minority already has the cause and the remedy.
        var summary = $"Held decisions: {overdue.Count}, such as one of workflow {workflow}.";
        return new HeldWorkHealth(overdue.Count, turn.IsInMinority ? summary : $"{summary} {reason}");
    }
}
