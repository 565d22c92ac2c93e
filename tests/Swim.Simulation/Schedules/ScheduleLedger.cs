using System.Globalization;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Schedules;

/// <summary>All schedules of a run, and each run of them that any node has stored. Times are true milliseconds since its start.</summary>
internal sealed class ScheduleLedger(Simulator cluster, Troubles troubles) : IObserver, IWatcher
{
    /// <summary>Without faults, a run starts within so long.</summary>
    public const long PromptMs = 1_000;

    /// <summary>A tick that is later was missed.</summary>
    public const long MissedMs = 30_000;

    public static readonly long StartMs = MachineClock.TrueMs(0);

    private readonly Dictionary<WorkflowId, TickRun> _stored = [];
    private readonly HashSet<WorkflowId> _watched = [];

    public List<ScheduleHistory> Schedules { get; } = [];

    /// <summary>Told of each new run, before it is in its history.</summary>
    public Action<ScheduleHistory, TickRun>? OnRun { get; set; }

    public Simulator Cluster => cluster;

    public Troubles Troubles => troubles;

    public long NowMs => cluster.TrueMs - StartMs;

    /// <summary>When all is judged.</summary>
    public long EndMs => troubles.EndMs + 25_000;

    public long GraceMs => (long)cluster.World.Retention.Grace.TotalMilliseconds;

    /// <summary>What the nodes that are up hold of a run.</summary>
    public IEnumerable<WorkflowCells> CopiesOf(TickRun run) =>
        cluster.UpNodes.Select(node => Owners.Cells(node, run.Id)).OfType<WorkflowCells>();

    public void OnWriting(int node, Cell cell, Now now)
    {
        var id = cell.Key.Workflow;
        if (cell.Key.Kind == CellKind.Tombstone && _stored.Remove(id, out var run)) (run.IsCollected, run.HasEnded) = (true, true);
        if (cell.Key.Kind == CellKind.Definition && !_stored.ContainsKey(id)) Add(id, CellPayloads.Definition(cell).Key);
        if (_stored.ContainsKey(id)) _watched.Add(id);
    }

    public void Look(Simulator cluster) => _watched.RemoveWhere(id => !_stored.TryGetValue(id, out var run) || !MayBeOpen(run));

    private bool MayBeOpen(TickRun run)
    {
        var copies = CopiesOf(run).ToList();
        var ends = copies.FindAll(static cells => cells.Run?.Outcome.IsTerminal() == true);
        run.HasEnded |= ends.Count > 0;
        run.IsCancelled |= ends.Exists(static cells => cells.Run!.Outcome == WorkflowState.Cancelled);
        if (ends.Count < copies.Count) run.OpenUntilMs = NowMs;
        return ends.Count == 0 || ends.Count < copies.Count || troubles.All.Touches(NowMs, NowMs);
    }

    private void Add(WorkflowId id, string key)
    {
        if (key.Split('/') is not ["schedule", var name, .., var cause]) return;
        if (Schedules.Find(one => one.Name == name) is not { } schedule) return;
        var version = schedule.Edits.First(edit =>
            WorkflowId.FromKey("default", key, edit.Command.Definition.Span, edit.Command.Input.Span) == id);
        var isTick = DateTimeOffset.TryParse(cause, CultureInfo.InvariantCulture, out var time);
        var run = _stored[id] = new TickRun(id, cause, isTick ? time.ToUnixTimeMilliseconds() - StartMs : null, version, NowMs)
        {
            CountingTrigger = schedule.Edits.Find(edit => edit.Command.CountsForOverlap && cause == $"by-hand-{edit.Command.RequestId}"),
        };
        OnRun?.Invoke(schedule, run);
        schedule.Runs.Add(run);
    }
}
