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
/// Holds ready tasks back until their limits let them wait for a slot: first the workflow's <c>max_concurrency</c>, then a permit of each
/// key and rate, then their trial if they need one. All of it can be made anew from the cells.
/// </summary>
internal sealed class Gates(ReplicaCall call, CellStore store)
{
    // The owner of a limit hears of so many waiting tasks of a kind. No more are asked for while so many wait only for a slot.
    private const int AskingMax = 32;
    private const int FairnessClasses = 64;
    private const int AheadMax = 1_024;

    private readonly Dictionary<TaskRef, Passage> _passages = [];
    private readonly Turnstile<Passage, WorkflowId> _places = new(call.Settings.Aging);
    private readonly Turnstile<Passage, (LimitKey, OnLimit, Kind, ulong)> _asking = new(call.Settings.Aging);
    private readonly Turnstile<Passage, Kind> _ahead = new(call.Settings.Aging);

    // The memory of a passage is accounted for only if its task has limits of its own. So a throttled backlog gets only a few passages.
    private readonly Turnstile<Throttled, (string Namespace, TaskNeed Need)> _throttled = new(call.Settings.Aging);

    private readonly PermitBook _permits = new(call);
    private readonly Trials _trials = new(call);
    private readonly Queue<TaskRef> _moved = [];
    private int _askedInTurn;

    /// <summary>While this is true, no further task asks for a permit: an older one with the same key may not have been found yet.</summary>
    public bool PostponesAsking { get; set; }

    /// <summary>True if this turn has left tasks that could ask for a permit.</summary>
    public bool IsBehind => _askedInTurn == AheadMax;

    /// <summary>The tasks that wait for limits, or hold them.</summary>
    public IEnumerable<TaskRef> Tasks => _passages.Keys.Concat(_trials.Tasks);

    /// <summary>The unstarted attempts that are subject to an operator's rate limit.</summary>
    public IEnumerable<Passage> UnderThrottle => _passages.Values.Where(static one => !one.HasStarted && one.Terms.Throttles.Length > 0);

    /// <summary>How many tasks wait for limits, or hold them.</summary>
    public int Count => _passages.Count + _trials.Tasks.Count;

    /// <summary>True when the attempt may have a slot. If not, <see cref="TakeMoved"/> gives its task once it may.</summary>
    public bool Lets(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
    {
        if (LimitsLet(cells, terms, generation, attempt)) return _trials.Lets(cells, terms, generation, attempt);
        _trials.Release(terms.Ref);
        return false;
    }

    /// <summary>The attempt is claimed, by this planner or a former one: it counts from now on.</summary>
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
        // A rate was charged by whoever started it.
        for (var at = passage.Permits.Count; at < passage.Terms.Limits.Count; at++)
        {
            if (!passage.Terms.Limits[at].IsRate) _permits.Want(passage, passage.Terms.Limits[at]);
        }

        foreach (var permit in passage.Permits) _permits.Hold(permit);
    }

    /// <summary>The attempt of the task has ended so. The owners of its limits hear of it with the release.</summary>
    public void OnEnded(TaskRef task, AttemptHealth health) => _passages.GetValueOrDefault(task)?.End = health;

    /// <summary>
    /// The attempt has ended, but its end waits for a value. It gives up its limits, since a retried task may need them to make that value.
    /// </summary>
    public void Vacate(AttemptId attempt)
    {
        var task = new TaskRef(attempt.Workflow, attempt.Task);
        if (Find(task, attempt.Generation, attempt.Attempt) is not { HasStarted: true } passage) return;

        _places.Leave(passage);
        GiveUp(passage, from: 0, tells: true);
    }

    /// <summary>The task neither runs nor is ready.</summary>
    public void Release(TaskRef task)
    {
        Close(task, isHandedOver: false);
        _trials.Release(task);
        _throttled.Leave(new(task));
    }

    /// <summary>Its workflow has ended, or another node plans it now.</summary>
    public void Drop(TaskRef task)
    {
        if (_passages.ContainsKey(task)) Close(task, IsHandedOver(task));
        if (_trials.Tasks.Contains(task)) _trials.Release(task, IsHandedOver(task));
        _throttled.Leave(new(task));
    }

    /// <summary>Why a limit cancels the task; null where none does.</summary>
    public TaskFailure? CancellationOf(TaskRef task) => _passages.GetValueOrDefault(task)?.Cancellation;

    /// <summary>What the task waits for, in words; null where no limit holds it back.</summary>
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

    /// <summary>The next task that may wait for a slot now, or may no longer, or is cancelled; null where there is none.</summary>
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

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        _places.Age(call.Now.WallMs);
        _throttled.Age(call.Now.WallMs);
        _trials.Tend();
        foreach (var permit in _permits.Renew().Where(permit => GiveUpLapsed(permit.Passage))) _moved.Enqueue(permit.Passage.Terms.Ref);
    }

    /// <summary>Sends what this call has to say.</summary>
    public void Tell()
    {
        _askedInTurn = 0;
        _permits.Tell();
        _trials.Tell();
    }

    private static bool IsLimited(WorkflowCells cells, TaskDefinition task) =>
        task.Scheduling.Limits.Count > 0 || LimitOf(cells) is not null;

    // The nearest max_concurrency counts. That of a loop is kept by its elements.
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

    // A permit that was not renewed may be another's by now. Those after it go too, to keep the order.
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
        _asking.Leave(passage);
        // One that waits for a further limit must keep nobody out: they may be in line for that limit before it.
        if (passage.Awaited is null) _ahead.Force(passage, KindOf(passage), AheadMax);
        else _ahead.Leave(passage);
        GoOn(passage);
    }

    // Tasks of one kind compete for the same slots, as equals.
    private readonly record struct Kind(TaskNeed Need, Priority Priority, ulong? BoundTo);

    private sealed record Throttled(TaskRef Task);
}
