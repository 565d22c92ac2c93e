using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// The planner's side of concurrency and rate limits. It keeps a ready task out of the ready queue until the task has passed, in this
/// order, its workflow's <c>max_concurrency</c>, a permit for each concurrency key and rate limit, and its trial if it is suspected of
/// crashing its process. It is only in memory, and a new planner rebuilds it from the cells.
/// </summary>
/// <remarks>
/// Each limit has one owner in the cluster, which grants its permits as leases. A permit goes through these steps:
/// <list type="number">
/// <item><c>TryPass</c> creates a <c>PermitRequest</c> for the attempt. The request first waits for its workflow's <c>max_concurrency</c>,
/// which is counted locally because a workflow has only one planner.</item>
/// <item><c>TakeChanged</c> admits the first few requests for each limit, and <c>PermitTable.Request</c> sends <c>PermitStep.Want</c> to
/// the limit's owner.</item>
/// <item>The owner queues the request (<c>LimitOwner.OnRequests</c>), and grants it when the limit has capacity
/// (<c>LimitOwner.Flush</c>).</item>
/// <item><c>OnGranted</c> repeats from step 2 for the task's next limit. After the last limit, the task is planned again, and
/// <c>TryPass</c> lets it wait for a slot.</item>
/// <item>When the attempt is claimed, <c>OnClaimed</c> sends <c>PermitStep.Hold</c>. A new planner does the same for each running attempt
/// that it finds.</item>
/// <item><c>PermitTable.Renew</c> repeats each request every second, which renews its lease. If a permit's validity ends before the claim,
/// the task returns to step 2 (<c>ReleaseExpiredPermits</c>).</item>
/// <item>When the attempt finishes, <c>Release</c> sends <c>PermitStep.Release</c>. The permit of a rate limit instead counts for one
/// period after the start.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>An owner grants a waiting request only while there are fewer holders than the limit allows. A claimed attempt always counts, even
/// above the limit.</item>
/// <item>All tasks acquire their permits one at a time and in the same order, and before a slot, so they can't deadlock.</item>
/// <item>An attempt starts only in the first half of its permit's lease, which leaves the owner time to learn of the start.</item>
/// <item>A new owner grants nothing for one lease, and learns the current holders meanwhile (<c>LimitOwnerLease</c>).</item>
/// <item>Nothing is stored, so during a partition each side enforces the limit separately.</item>
/// </list>
/// </remarks>
internal sealed class Gates(ReplicaCall call, CellStore store)
{
    // To bound the traffic, a limit's owner only hears of RequestingMax waiting tasks of each kind. No more permits are requested while
    // AwaitingSlotMax tasks of a slot class are waiting only for a slot.
    private const int AskingMax = 32;
    private const int FairnessClasses = 64;
    private const int AheadMax = 1_024;

    private readonly Dictionary<TaskRef, Passage> _passages = [];
    private readonly Turnstile<Passage, WorkflowId> _places = new(call.Settings.Aging);
    private readonly Turnstile<Passage, (LimitKey, OnLimit, Kind, ulong)> _asking = new(call.Settings.Aging);
    private readonly Turnstile<Passage, Kind> _ahead = new(call.Settings.Aging);

    // A request's memory is accounted for only if its task has limits of its own. So only the first tasks of a throttled backlog get a
    // request.
    private readonly Turnstile<Throttled, (string Namespace, TaskNeed Need)> _throttled = new(call.Settings.Aging);

    private readonly PermitBook _permits = new(call);
    private readonly Trials _trials = new(call);
    private readonly Queue<TaskRef> _moved = [];
    private int _askedInTurn;

    /// <summary>
    /// While this is true, no further task requests a permit, because the scan after a takeover may still find an older task with the same
    /// key.
    /// </summary>
    public bool PostponesAsking { get; set; }

    /// <summary>True if this turn has reached its limit of requests, so more tasks may be waiting to request a permit.</summary>
    public bool IsBehind => _askedInTurn == AheadMax;

    /// <summary>The tasks that are waiting for limits or holding them.</summary>
    public IEnumerable<TaskRef> Tasks => _passages.Keys.Concat(_trials.Tasks);

    /// <summary>The unstarted attempts that are subject to an operator's rate limit.</summary>
    public IEnumerable<Passage> UnderThrottle => _passages.Values.Where(static one => !one.HasStarted && one.Terms.Throttles.Length > 0);

    /// <summary>The number of tasks that are waiting for limits or holding them.</summary>
    public int Count => _passages.Count + _trials.Tasks.Count;

    /// <summary>Returns true if the attempt may wait for a slot. Otherwise, <see cref="TakeMoved"/> returns its task once it may.</summary>
    public bool Lets(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
    {
        if (LimitsLet(cells, terms, generation, attempt)) return _trials.Lets(cells, terms, generation, attempt);
        _trials.Release(terms.Ref);
        return false;
    }

    /// <summary>Counts a claimed attempt against its limits, whether this planner or an earlier one claimed it.</summary>
    public void Hold(WorkflowCells cells, TaskDefinition task, int generation, int attempt)
    {
        _trials.Hold(cells, task);
        _throttled.Leave(new(new TaskRef(cells.Id, task.Index)));
        var known = Find(new TaskRef(cells.Id, task.Index), generation, attempt);
        if (known?.HasStarted ?? !IsLimited(cells, task)) return;
        var passage = known ?? Open(cells, new TaskTerms(cells, task, call.Now), generation, attempt);
        (passage.HasStarted, passage.HasPlace) = (true, true);
        if (LimitOf(cells) is var (owner, max)) _places.Force(passage, owner, max);
        _asking.Leave(passage);
        _ahead.Leave(passage);
        // A rate limit was already charged by the planner that started the attempt.
        for (var at = passage.Permits.Count; at < passage.Terms.Limits.Count; at++)
        {
            if (!passage.Terms.Limits[at].IsRate) _permits.Want(passage, passage.Terms.Limits[at]);
        }

        foreach (var permit in passage.Permits) _permits.Hold(permit);
    }

    /// <summary>Records the outcome of a task's attempt. It is sent with the release, so that adaptive limits can learn from it.</summary>
    public void OnEnded(TaskRef task, AttemptHealth health) => _passages.GetValueOrDefault(task)?.End = health;

    /// <summary>
    /// Releases the limits of an attempt that has finished, but whose outcome can't be stored until another value is available. A retried
    /// task may need the same limits to produce that value.
    /// </summary>
    public void Vacate(AttemptId attempt)
    {
        var task = new TaskRef(attempt.Workflow, attempt.Task);
        if (Find(task, attempt.Generation, attempt.Attempt) is not { HasStarted: true } passage) return;

        _places.Leave(passage);
        GiveUp(passage, from: 0, tells: true);
    }

    /// <summary>Releases everything that a task holds or waits for, because it is neither running nor ready.</summary>
    public void Release(TaskRef task)
    {
        Close(task, isHandedOver: false);
        _trials.Release(task);
        _throttled.Leave(new(task));
    }

    /// <summary>
    /// Removes a task whose workflow has finished or has another planner. The permits of a running attempt are left for that planner to
    /// renew.
    /// </summary>
    public void Drop(TaskRef task)
    {
        if (_passages.ContainsKey(task)) Close(task, IsHandedOver(task));
        if (_trials.Tasks.Contains(task)) _trials.Release(task, IsHandedOver(task));
        _throttled.Leave(new(task));
    }

    /// <summary>Returns the reason if a limit requires the task to be cancelled, or null.</summary>
    public TaskFailure? CancellationOf(TaskRef task) => _passages.GetValueOrDefault(task)?.Cancellation;

    /// <summary>Describes what the task is waiting for, for users. Returns null if no limit blocks it.</summary>
    public string? WhyHeld(TaskRef task)
    {
        if (_trials.WhyHeld(task) is { } trial) return trial;
        if (_throttled.InTheWayOf(new(task)) is not null) return "the rate limit under which its pool or handler was resumed.";
        if (_passages.GetValueOrDefault(task) is not { HasStarted: false } passage) return null;
        if (_places.InTheWayOf(passage) is { } others)
            return $"the workflow's max_concurrency. {LimitWords.HeldBy(others.Select(static one => one.Terms.Task.Id), others.Count)}";
        if (_ahead.InTheWayOf(passage) is { } ahead) return $"a slot, behind {ahead.Count} tasks with limits.";
        return passage.Awaited is { } limit ? $"{limit.Describe()}. {_permits.WhyOf(passage.KeyOf(limit))}" : null;
    }

    public void OnAnswers(NodeId owner, PermitAnswers answers)
    {
        foreach (var answer in answers.Answers)
        {
            if (answer.Id.Key.Namespace == Trials.Namespace) _trials.OnAnswer(owner, answer);
            else if (_permits.OnAnswer(owner, answer) is { } permit) OnAnswer(permit, answer);
        }
    }

    /// <summary>
    /// Advances the waiting requests, and returns the next task to plan again, or null. That task has passed its limits, lost a permit or
    /// been cancelled.
    /// </summary>
    public TaskRef? TakeMoved()
    {
        while (_places.TakeAdmitted() is { } placed) GoOn(placed);
        while (!PostponesAsking && _askedInTurn < AheadMax && _asking.TakeAdmitted() is { } asking)
        {
            _askedInTurn++;
            if (asking.Permits.Count == 0) _ahead.Enter(asking, KindOf(asking), AheadMax, asking.Terms.Precedence);
            else _permits.Want(asking, asking.Awaited!);
        }

        while (_ahead.TakeAdmitted() is { } ahead) _permits.Want(ahead, ahead.Awaited!);
        return _moved.TryDequeue(out var task) ? task : _trials.TakeMoved() ?? _throttled.TakeAdmitted()?.Task;
    }

    /// <summary>Ages the waiting tasks, and renews the permits.</summary>
    public void Tend()
    {
        _places.Age(call.Now.WallMs);
        _throttled.Age(call.Now.WallMs);
        _trials.Tend();
        foreach (var permit in _permits.Renew().Where(permit => GiveUpLapsed(permit.Passage))) _moved.Enqueue(permit.Passage.Terms.Ref);
    }

    /// <summary>Sends this turn's permit requests and releases.</summary>
    public void Tell()
    {
        _askedInTurn = 0;
        _permits.Tell();
        _trials.Tell();
    }

    private static bool IsLimited(WorkflowCells cells, TaskDefinition task) =>
        task.Scheduling.Limits.Count > 0 || LimitOf(cells) is not null;

    // The nearest max_concurrency up the tree applies. A loop enforces its own max_concurrency by admitting elements, so it isn't counted
    // here.
    private static (WorkflowId Owner, int Max)? LimitOf(WorkflowCells? cells) => cells?.Definition switch
    {
        null or { Template.MaxConcurrency: > 0 } => null,
        { MaxConcurrency: > 0 and var max } => (cells.Id, max),
        _ => LimitOf(cells.Parent),
    };

    private static Kind KindOf(Passage passage)
    {
        var (terms, locality) = (passage.Terms, passage.Terms.Task.Scheduling.Placement.Locality);
        return new Kind(terms.Task.Need, terms.Precedence.Priority, locality == Locality.Any ? null : terms.Affinity);
    }

    private bool LimitsLet(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
    {
        if (_passages.GetValueOrDefault(terms.Ref) is { HasStarted: false } old && !old.Terms.Throttles.SequenceEqual(terms.Throttles))
            Close(terms.Ref, isHandedOver: false);
        if (!IsLimited(cells, terms.Task))
        {
            if (!TryEnterThrottle(cells, terms)) return false;
            if (terms.Throttles.Length == 0) return true;
        }

        if (Find(terms.Ref, generation, attempt) is { } known)
            return known.HasStarted || (!GiveUpLapsed(known) && known is { HasPlace: true, Awaited: null });
        var passage = Open(cells, terms, generation, attempt);
        if (LimitOf(cells) is var (owner, max)) _places.Enter(passage, owner, max, terms.Precedence);
        else GoOn(passage);
        return false;
    }

    private bool TryEnterThrottle(WorkflowCells cells, TaskTerms terms)
    {
        var task = new Throttled(terms.Ref);
        if (terms.Throttles.Length == 0) _throttled.Leave(task);
        else if (!_throttled.IsInside(task))
            _throttled.Enter(task, (cells.Submission!.Namespace, terms.Task.Need), AheadMax, terms.Precedence);
        return terms.Throttles.Length == 0 || _throttled.IsInside(task);
    }

    private bool IsHandedOver(TaskRef task) => store.Find(task.Workflow)?.Run?[task.Task].IsTerminal() != true;

    private Passage? Find(TaskRef task, int generation, int attempt) =>
        _passages.TryGetValue(task, out var one) && (one.Attempt.Generation, one.Attempt.Attempt) == (generation, attempt) ? one : null;

    private Passage Open(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
    {
        Close(terms.Ref, isHandedOver: false);
        return _passages[terms.Ref] = new Passage(cells, terms, generation, attempt);
    }

    private void Close(TaskRef task, bool isHandedOver)
    {
        if (!_passages.Remove(task, out var passage)) return;
        _places.Leave(passage);
        GiveUp(passage, from: 0, tells: !isHandedOver || !passage.HasStarted);
    }

    private void GiveUp(Passage passage, int from, bool tells)
    {
        _asking.Leave(passage);
        _ahead.Leave(passage);
        foreach (var permit in passage.Permits.Skip(from)) _permits.Release(permit, tells);
        passage.Permits.RemoveRange(from, passage.Permits.Count - from);
    }

    // A permit that wasn't renewed may belong to another task by now. The permits after it are released too, to keep the order of
    // acquisition.
    private bool GiveUpLapsed(Passage passage)
    {
        var lapsed = passage.Permits.FindIndex(permit => permit.IsGranted && permit.ValidTicks <= call.Now.Ticks);
        if (lapsed < 0 || passage.HasStarted) return false;
        GiveUp(passage, lapsed, tells: true);
        GoOn(passage);
        return true;
    }

    private void GoOn(Passage passage)
    {
        passage.HasPlace = true;
        var fairness = passage.Terms.Precedence.Key % FairnessClasses;
        if (passage.Awaited is { } next)
            _asking.Enter(passage, (passage.KeyOf(next), next.OnLimit, KindOf(passage), fairness), AskingMax, passage.Terms.Precedence);
        else _moved.Enqueue(passage.Terms.Ref);
    }

    private void OnAnswer(Permit permit, PermitAnswer answer)
    {
        var passage = permit.Passage;
        var isOpen = !permit.IsGranted && !passage.HasStarted;
        if (answer.Verdict == PermitVerdict.Revoked || (answer.Verdict == PermitVerdict.Refused && isOpen))
        {
            passage.Cancellation = LimitWords.Cancellation(permit.Limit, answer);
            _moved.Enqueue(passage.Terms.Ref);
        }
        else if (isOpen && answer.Verdict == PermitVerdict.Granted) OnGranted(permit, passage);
        else if (isOpen) _ahead.Leave(passage);
    }

    private void OnGranted(Permit permit, Passage passage)
    {
        permit.IsGranted = true;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                passage.Permits.TrueForAll(static requested => requested.IsGranted),
                "a task acquires its permits one at a time");
        }
        _asking.Leave(passage);
        // A task that waits for another limit must not count as waiting for a slot. It would block tasks that may be ahead of it in that
        // limit's queue.
        if (passage.Awaited is null) _ahead.Force(passage, KindOf(passage), AheadMax);
        else _ahead.Leave(passage);
        GoOn(passage);
    }

    // Tasks of one class compete for the same slots with the same priority.
    private readonly record struct Kind(TaskNeed Need, Priority Priority, ulong? BoundTo);

    private sealed record Throttled(TaskRef Task);
}
