using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Holds back irreversible decisions until a quorum check has passed, so that a minority can't overrule the majority. A caller asks each
/// time that the cells call for a decision. If it must wait, its task is planned again later, and derives the decision from the merged
/// cells once more. See docs/internals/quorum-checks.md.
/// </summary>
/// <remarks>
/// A check that has passed stays valid while the decision's facts and the ring are unchanged. A majority then has the cells from which the
/// decision follows, and had nothing at that time that contradicts it.
/// </remarks>
internal sealed class HeldDecisions(TurnContext turn, CellStore store, QuorumChecker checker, DeadlineQueue timers)
{
    /// <summary>The task index for a decision about a workflow as a whole. Its timer plans the workflow again.</summary>
    public const int WholeWorkflow = -6;

    // Owners that are up may be slow or copying data, so they get at least this long to answer.
    private static readonly TimeSpan SilenceMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SuccessWaitMax = TimeSpan.FromSeconds(15);

    private readonly Dictionary<WorkflowId, Dictionary<(int Task, DecisionKind Kind), HeldDecision>> _byWorkflow = [];
    private readonly Dictionary<NodeId, long> _downSinceTicks = [];
    private long _nextSweepTicks = long.MinValue;
    private long _nextNoticeTicks = long.MinValue;

    public QuorumChecker Checker => checker;

    /// <summary>Is called with a workflow whose key's check has advanced.</summary>
    public Action<WorkflowId>? OnKeyCheckAdvanced { get; set; }

    /// <summary>The decisions whose checks haven't passed. Some may have become unnecessary since they were last asked for.</summary>
    public IEnumerable<HeldDecision> Pending => _byWorkflow.Values.SelectMany(static held => held.Values).Where(IsPending);

    /// <summary>Returns those of <see cref="Pending"/> that belong to one workflow, without its children.</summary>
    public IEnumerable<HeldDecision> PendingOf(WorkflowId workflow) =>
        _byWorkflow.TryGetValue(workflow, out var held) ? held.Values.Where(IsPending) : [];

    /// <summary>Returns true if the check of any decision about the workflow hasn't passed.</summary>
    public bool IsWaiting(WorkflowId workflow) =>
        _byWorkflow.TryGetValue(workflow, out var held) && held.Values.Any(static decision => !decision.HasPassed);

    public bool IsPendingFor(AttemptId attempt) => PendingOf(attempt.Workflow).Any(decision => decision.Subject.Task == attempt.Task);

    /// <summary>Returns true if this kind of decision needs a check in the bucket.</summary>
    public bool NeedsCheck(int bucket, DecisionKind kind)
    {
        // With two owners, any crash takes the majority away. So only what a late success can't put right waits there.
        var ownersMin = kind is DecisionKind.Compensation or DecisionKind.FailureHandler ? 2 : 3;
        return turn.Placement.Map.HomeOwners(bucket).Length >= ownersMin && turn.Settings.DecideAloneAfter != TimeSpan.Zero;
    }

    /// <summary>Returns true if this kind of decision needs a check in the workflow.</summary>
    /// <remarks>
    /// A workflow method's own decisions need none, because a quorum confirms each entry of its journal, and each claim that could repeat
    /// or undo an effect. But the journal accepts whatever outcome a step has stored, so a step needs a check before it gives up.
    /// </remarks>
    public bool NeedsCheck(WorkflowCells cells, DecisionKind kind) => NeedsCheck(cells.Bucket, kind) && (cells.MethodRoot is null
        || (cells.Method is null && kind is DecisionKind.Failure or DecisionKind.Timeout or DecisionKind.Cancellation));

    /// <summary>Returns true if the decision may be made now. Otherwise, begins a check, which has the task planned again.</summary>
    public bool TryPermit(WorkflowCells cells, int task, DecisionKind kind, ulong facts) =>
        !NeedsCheck(cells, kind) || TryRelease(Hold(cells, task, kind, facts));

    /// <summary>
    /// Returns true if a task may start its child now. A minority's child could replace the majority's, in which an
    /// <c>at_most_once</c> task has already run.
    /// </summary>
    public bool TryPermitChild(WorkflowCells cells, int task, int generation, WorkflowDefinition body) =>
        !NeedsCheck(cells, DecisionKind.Claim) || !body.AllTasks.Any(static inner => inner.AtMostOnce)
        || TryPermit(cells, task, DecisionKind.Claim, (ulong)generation);

    /// <summary>Returns the held decision, and begins its check unless one has begun for the same facts on this ring.</summary>
    public HeldDecision Hold(WorkflowCells cells, int task, DecisionKind kind, ulong facts, bool needsAll = false)
    {
        if (!_byWorkflow.TryGetValue(cells.Id, out var held)) _byWorkflow[cells.Id] = held = [];
        var earlier = held.GetValueOrDefault((task, kind));
        if (earlier?.Facts == facts && earlier.RingGeneration == checker.RingGeneration) return earlier;
        earlier?.IsWaiting = false;
        var decision = new HeldDecision(this, new TaskRef(cells.Id, task), kind, facts)
        {
            SinceTicks = earlier is { HasPassed: false } ? earlier.SinceTicks : turn.Now.Ticks,
            RingGeneration = checker.RingGeneration,
        };
        decision.Check = checker.Begin(cells.Bucket, decision, needsAll);
        return held[(task, kind)] = decision;
    }

    public HeldDecision? Find(WorkflowId workflow, int task, DecisionKind kind) =>
        _byWorkflow.GetValueOrDefault(workflow)?.GetValueOrDefault((task, kind));

    /// <summary>Returns true if the check has passed, or if this node has waited long enough to decide alone, which is reported.</summary>
    public bool TryRelease(HeldDecision decision)
    {
        if (decision.HasPassed) return true;
        if (!MayDecideAlone(decision)) return false;
        if (turn.Now.Ticks >= _nextNoticeTicks) turn.Outbox.Notify(new DecidedAlone(decision.Subject.Workflow));
        _nextNoticeTicks = turn.Now.After(SilenceMin);
        return true;
    }

    /// <summary>Drops a decision that has been made or is no longer needed. Returns false if there was none.</summary>
    public bool Remove(WorkflowId workflow, int task, DecisionKind kind)
    {
        if (!_byWorkflow.TryGetValue(workflow, out var held) || !held.Remove((task, kind), out var decision)) return false;
        decision.IsWaiting = false;
        if (held.Count == 0) _byWorkflow.Remove(workflow);
        return true;
    }

    /// <summary>Plans the decision's task again.</summary>
    public void Wake(HeldDecision decision)
    {
        timers.Add(decision.Subject, TimeSpan.Zero);
        if (decision.Kind == DecisionKind.Key) OnKeyCheckAdvanced?.Invoke(decision.Subject.Workflow);
    }

    public void OnPlacementChanged()
    {
        var down = turn.Placement.OtherHolders.Where(turn.Placement.IsDown).ToHashSet();
        foreach (var member in _downSinceTicks.Keys.Where(member => !down.Contains(member)).ToList()) _downSinceTicks.Remove(member);
        foreach (var member in down) _downSinceTicks.TryAdd(member, turn.Now.Ticks);
    }

    /// <summary>Drops the decisions that are obsolete, and wakes those that no longer have to wait.</summary>
    public void OnTick()
    {
        checker.OnTick();
        if (_byWorkflow.Count == 0 || turn.Now.Ticks < _nextSweepTicks) return;
        _nextSweepTicks = turn.Now.After(SweepPeriod);
        foreach (var decision in _byWorkflow.Values.SelectMany(static held => held.Values).ToList())
        {
            var isObsolete = IsObsolete(decision);
            var mayContinue = !isObsolete && !decision.HasPassed
                && (!NeedsCheck(decision.Check.Bucket, decision.Kind) || (decision.Kind != DecisionKind.Key && MayDecideAlone(decision)));
            if (mayContinue) Wake(decision);
            if (isObsolete || (mayContinue && !NeedsCheck(decision.Check.Bucket, decision.Kind)))
                Remove(decision.Subject.Workflow, decision.Subject.Task, decision.Kind);
        }
    }

    private bool IsPending(HeldDecision decision) => decision.AwaitsAllMembers
        || (decision is { HasPassed: false, Kind: not DecisionKind.Success }
            && (decision.Kind == DecisionKind.Key || !MayDecideAlone(decision)));

    private bool IsObsolete(HeldDecision decision)
    {
        if (store.Find(decision.Subject.Workflow) is not { } cells || !turn.Placement.Holds(cells.Bucket)) return true;
        if (decision.Kind == DecisionKind.Success) return cells.IsOpen || turn.Now.Since(decision.SinceTicks) >= SuccessWaitMax;
        if (!cells.IsOpen) return !(cells.HasFailureHandler && cells.Run is { } run && FailureReports.IsPending(cells, run));
        return decision.Subject.Task >= 0 && cells.StatusOf(decision.Subject.Task) is { Rank: > 0 };
    }

    private bool MayDecideAlone(HeldDecision decision)
    {
        if (turn.Settings.DecideAloneAfter is not { } wait || wait == TimeSpan.MaxValue) return false;
        var owners = turn.Placement.Map.HomeOwners(decision.Check.Bucket);
        if (turn.Now.Since(decision.SinceTicks) >= (wait > SilenceMin ? wait : SilenceMin)) return true;
        var downLongEnough = 0;
        foreach (var owner in owners)
        {
            if (_downSinceTicks.TryGetValue(owner, out var since) && turn.Now.Since(since) >= wait) downLongEnough++;
        }

        return 2 * downLongEnough >= owners.Length;
    }
}
