using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Api;

/// <summary>
/// Periodically checks the workflow method runs that this node plans, and finds those that need an operator. A run qualifies if it waits
/// for a quorum, is blocked, or is approaching a journal limit. The result feeds the node's health, and a notice is logged at most once an
/// hour for each kind of problem.
/// </summary>
internal sealed class MethodWatch(ReplicaCall call, CellStore store, RunTable runs, JournalAgreement agreement)
{
    private const int CauseBytesMax = 512;
    private const int LooksPerTick = 2_048;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    // The period grows with the number of runs, so that checking takes a fixed share of the time.
    private static readonly TimeSpan PeriodPerRun = TimeSpan.FromMilliseconds(0.5);

    private readonly Dictionary<string, long> _noticeTicks = [];
    private Dictionary<WorkflowId, (int Generation, TaskFailure Why)> _failing = [];
    private readonly SortedSet<WorkflowId> _suspects = [];
    private WorkflowId _next;
    private long _lookTicks = long.MinValue;

    public MethodHealth Health { get; private set; }

    /// <summary>Continues the scan of the open runs if one is due, and updates <c>Health</c> when the scan is complete.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _lookTicks || (runs.OpenMethods.Count == 0 && _failing.Count == 0 && Health == default)) return;
        if (!LookAtNext()) return;
        _lookTicks = call.Now.After(LookPeriod + (runs.OpenMethods.Count * PeriodPerRun));
        var planned = PlannedOf(_suspects).ToList();
        _suspects.Clear();
        var stalled = agreement.Stalled.Where(static root => root.IsOpen).ToList();
        var blocked = FindBlocked(planned);
        var large = planned.FindAll(IsLarge);
        string?[] reports =
        [
            Report("wait for a quorum", stalled, agreement.WhyStalled),
            Report("are blocked", blocked, root => CauseOf(_failing[root.Id].Why)),
            Report("are past half of a limit", large, static root => MethodWords.OfSize(root.Method!.Journal)),
        ];
        var text = string.Join(' ', reports.OfType<string>());
        Health = new MethodHealth(stalled.Count, blocked.Count, large.Count, text.Length == 0 ? null : text);
    }

    // Scans the next batch of runs. Returns true once all runs have been scanned.
    private bool LookAtNext()
    {
        var step = runs.OpenMethods.From(_next).Take(LooksPerTick).ToList();
        var suspects = PlannedOf(step).Where(root => root.Method!.Block is not null || _failing.ContainsKey(root.Id) || IsLarge(root));
        _suspects.UnionWith(suspects.Select(static root => root.Id));
        _next = step.Count == LooksPerTick ? step[^1] : default;
        return step.Count < LooksPerTick;
    }

    private IEnumerable<WorkflowCells> PlannedOf(IEnumerable<WorkflowId> ids) =>
        ids.Select(store.Find).OfType<WorkflowCells>().Where(root => root.IsOpen && call.Plans(root));

    private static bool IsLarge(WorkflowCells root) => root.Method!.JournalIfRead is { } journal && MethodWords.IsLarge(journal);

    private static string CauseOf(TaskFailure block) =>
        MethodWords.OfBlock(block with { Message = CellPayloads.Clip(block.Message, CauseBytesMax).ReplaceLineEndings(" ") });

    // A run counts as blocked from the second scan that finds the same decision failing, and continues to count while that decision is
    // retried.
    private List<WorkflowCells> FindBlocked(List<WorkflowCells> planned)
    {
        var blocked = new List<WorkflowCells>();
        var before = _failing;
        _failing = [];
        foreach (var root in planned)
        {
            var generation = root.StatusOf(root.Method!.Task.Index)?.Generation ?? 0;
            var earlier = before.TryGetValue(root.Id, out var seen) && seen.Generation == generation ? seen.Why : null;
            if ((root.Method!.Block ?? earlier) is { } why) _failing[root.Id] = (generation, why);
            if (earlier is not null) blocked.Add(root);
        }

        return blocked;
    }

    private string? Report(string trouble, List<WorkflowCells> found, Func<WorkflowCells, string?> why)
    {
        if (found is not [var first, ..])
        {
            _noticeTicks.Remove(trouble);
            return null;
        }

        var text = $"Runs of workflow methods {trouble}: {found.Count}, such as {first.Id} of {first.Method!.Task.Tool}. {why(first)}";
        if (_noticeTicks.TryGetValue(trouble, out var dueTicks) && call.Now.Ticks < dueTicks) return text;
        _noticeTicks[trouble] = call.Now.After(NoticePeriod);
        call.Outbox.Notify(new MethodTrouble(text));
        return text;
    }
}
