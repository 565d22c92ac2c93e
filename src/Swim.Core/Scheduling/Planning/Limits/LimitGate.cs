using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The planner's side of concurrency and rate limits. It keeps a ready task out of the ready queue until the task has passed, in this
/// order, its workflow's <c>max_concurrency</c>, a permit for each concurrency key and rate limit, and <c>TrialGate</c>, which keeps tasks
/// that are suspected of crashing their process apart. It is only in memory, and a new planner rebuilds it from the cells.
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
/// <item>If the task would have to wait while it needs both a rate limit and another limit, <c>GiveWay</c> returns its permits, and it
/// starts again with the limit that was full. <c>ContenderGate</c> keeps the number of such tasks small.</item>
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
/// <item>A task acquires its permits one at a time, and before a slot. It waits while it holds a permit only in the order that all tasks
/// share, or during a reservation, which has a time limit. So tasks can't deadlock.</item>
/// <item>A task that waits for a rate limit holds no concurrency permit, unless one of its limits cancels tasks.</item>
/// <item>An attempt starts only in the first half of its permit's lease, which leaves the owner time to learn of the start.</item>
/// <item>A new owner grants nothing until it has the other nodes' counts (<c>LimitHandover</c>), or until one lease has passed, in which it
/// learns the current holders (<c>LimitOwnerLease</c>).</item>
/// <item>Permits aren't replicated, so during a partition each side enforces the limit separately.</item>
/// </list>
/// </remarks>
internal sealed class LimitGate(TurnContext turn, CellStore store, DeclaredLimitTable declared)
{
    // To bound the traffic, at most `RequestingMax` tasks of each kind (the key of `_requesting`) wait at a limit's owner. No more
    // permits are requested while `AwaitingSlotMax` tasks of a slot class are waiting only for a slot. That constant also caps the requests
    // per turn, and the throttled tasks that have a request.
    private const int RequestingMax = 32;
    private const int AwaitingSlotMax = 1_024;

    // Other tasks may keep two limits so busy that they are never free together. A task therefore makes a reservation each time that it has
    // given way this often. Each reservation is twice as long as the previous one, so that one finally outlasts any running attempt.
    private const int GivesWayPerReservation = 8;
    private const int GivesWayPerBackoff = 8;
    private const int ReservationDoublingsMax = 12;
    private static readonly TimeSpan ReservationMin = TimeSpan.FromMinutes(1);

    private readonly Dictionary<TaskRef, PermitRequest> _requests = [];
    private readonly KeyedSemaphore<PermitRequest, WorkflowId> _workflowConcurrency = new(turn.Settings.Aging);
    private readonly KeyedSemaphore<PermitRequest, (LimitKey, OnLimit, SlotClass, ulong)> _requesting = new(turn.Settings.Aging);
    private readonly KeyedSemaphore<PermitRequest, SlotClass> _awaitingSlot = new(turn.Settings.Aging);
    private readonly ContenderGate _contenders = new(turn.Settings.Aging);

    // A throttle is a rate limit that an operator has put on a pool or handler. The memory of a `PermitRequest` is accounted for only if
    // its task has other limits, so only the first tasks of a throttled backlog get a request. On a full node, the same applies to a
    // backlog whose limits are all declared by its handler, because no memory was reserved for those requests.
    private readonly KeyedSemaphore<ThrottledTask, (string Namespace, TaskNeed Need)> _throttled = new(turn.Settings.Aging);

    private readonly PermitTable _permits = new(turn);
    private readonly TrialGate _trials = new(turn);
    private readonly Queue<TaskRef> _changedTasks = [];

    // The tasks that have given way, and request no permit until the next tick.
    private readonly Queue<PermitRequest> _backingOff = [];
    private int _requestsThisTurn;

    /// <summary>
    /// While this is true, no further task requests a permit, because the scan after a takeover may still find an older task with the same
    /// key.
    /// </summary>
    public bool PostponesRequests { get; set; }

    /// <summary>True if this turn has reached its limit of requests, so more tasks may be waiting to request a permit.</summary>
    public bool IsBehind => _requestsThisTurn == AwaitingSlotMax;

    /// <summary>The tasks that are waiting for limits or holding them.</summary>
    public IEnumerable<TaskRef> Tasks => _requests.Keys.Concat(_trials.Tasks);

    /// <summary>The tasks that are waiting for limits, or hold permits and haven't started.</summary>
    public IEnumerable<ResolvedTaskOptions> Unstarted =>
        _requests.Values.Where(static request => !request.HasStarted).Select(static request => request.Options);

    /// <summary>The number of tasks that are waiting for limits or holding them.</summary>
    public int Count => _requests.Count + _trials.Tasks.Count;

    // The requests that one handler's tasks may open while memory is full.
    private int RequestsOnFullNodeMax =>
        (int)Math.Clamp(store.Resources.Shares.GrowthStep / MemoryAccount.PerPermitRequest, 1, AwaitingSlotMax);

    /// <summary>The permits of limits, and those of trials.</summary>
    public IEnumerable<PermitTable> PermitTables => [_permits, _trials.Permits];

    public PermitTable PermitTableOf(LimitKey key) => key.Namespace == TrialGate.Namespace ? _trials.Permits : _permits;

    /// <summary>
    /// Returns true if the attempt may wait for a slot. Otherwise, <see cref="TakeChanged"/> returns its task once it may.
    /// </summary>
    public bool TryPass(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
    {
        if (TryPassLimits(cells, options, generation, attempt)) return _trials.TryPass(cells, options, generation, attempt);
        _trials.Release(options.Ref);
        return false;
    }

    /// <summary>
    /// Releases the limits of a task that nothing can run. Returns false if it must request its permits now, because a limit that cancels
    /// tasks depends on the order of their arrival.
    /// </summary>
    public bool TryPostpone(ResolvedTaskOptions options)
    {
        if (options.Limits.Count == 0 || options.Limits.Any(static limit => limit.OnLimit != OnLimit.Queue)) return false;
        Release(options.Ref);
        return true;
    }

    /// <summary>Has the tasks planned again that hold all of their permits, but that nothing can run any longer.</summary>
    public void ReplanUnserved(Predicate<ResolvedTaskOptions> isServed)
    {
        foreach (var request in _requests.Values)
        {
            if (request is { HasStarted: false, Permits.Count: > 0, AwaitedLimit: null } && !isServed(request.Options))
                _changedTasks.Enqueue(request.Options.Ref);
        }
    }

    /// <summary>Counts a claimed attempt against its limits, whether this planner or an earlier one claimed it.</summary>
    public void OnClaimed(WorkflowCells cells, TaskDefinition task, int generation, int attempt)
    {
        _trials.OnClaimed(cells, task);
        _throttled.Leave(new(new TaskRef(cells.Id, task.Index)));
        var existing = Find(new TaskRef(cells.Id, task.Index), generation, attempt);

        // There is nothing to do if the start is already recorded, or if the task has neither a request nor limits.
        if (existing?.HasStarted ?? !MayBeLimited(cells, task)) return;
        var request = existing ?? Open(cells, new ResolvedTaskOptions(cells, task, turn.Now, declared.Find(task)), generation, attempt);
        (request.HasStarted, request.HasPassedMaxConcurrency) = (true, true);
        if (MaxConcurrencyOf(cells) is var (owner, max)) _workflowConcurrency.ForceAdmit(request, owner, max);
        _requesting.Leave(request);
        _awaitingSlot.Leave(request);
        _contenders.OnStarted(request);
        // A rate limit was already charged by the planner that started the attempt.
        foreach (var limit in request.Options.Limits)
        {
            if (!limit.IsRate && !request.HasRequested(limit)) _permits.Request(request, limit);
        }

        foreach (var permit in request.Permits) _permits.Hold(permit);
    }

    /// <summary>Counts a running attempt against the current limits of its handler, instead of those with which it started.</summary>
    public void Recount(WorkflowCells cells, TaskDefinition task, int generation, int attempt)
    {
        Close(new TaskRef(cells.Id, task.Index), isHandedOver: false);
        OnClaimed(cells, task, generation, attempt);
    }

    public bool HoldsConcurrencyKey(TaskRef task) => _requests.GetValueOrDefault(task)?.Options.Limits is [{ IsRate: false }, ..];

    /// <summary>Records the outcome of a task's attempt. It is sent with the release, so that adaptive limits can learn from it.</summary>
    public void OnEnded(TaskRef task, AttemptHealth health) => _requests.GetValueOrDefault(task)?.Health = health;

    /// <summary>
    /// Releases the limits of an attempt that has finished, but whose outcome can't be stored until another value is available. A retried
    /// task may need the same limits to produce that value.
    /// </summary>
    public void ReleaseLimitsEarly(AttemptId attempt)
    {
        var task = new TaskRef(attempt.Workflow, attempt.Task);
        if (Find(task, attempt.Generation, attempt.Attempt) is not { HasStarted: true } request) return;

        _workflowConcurrency.Leave(request);
        _contenders.Leave(request);
        ReleasePermits(request, from: 0, notifyOwner: true);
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
        if (_requests.ContainsKey(task)) Close(task, IsHandedOver(task));
        if (_trials.Tasks.Contains(task)) _trials.Release(task, IsHandedOver(task));
        _throttled.Leave(new(task));
    }

    /// <summary>Returns the reason if a limit requires the task to be cancelled, or null.</summary>
    public TaskFailure? CancellationOf(TaskRef task) => _requests.GetValueOrDefault(task)?.Cancellation;

    /// <summary>Describes what the task is waiting for, for users. Returns null if no limit blocks it.</summary>
    public string? DescribeWait(TaskRef task)
    {
        if (_trials.DescribeWait(task) is { } trial) return trial;
        if (_throttled.BlockersOf(new(task)) is not null)
        {
            return store.Find(task.Workflow) is { Definition: { } definition } cells && MayBeLimited(cells, definition.Tasks[task.Task])
                ? "its handler's limits, behind earlier tasks, because memory is short."
                : "the rate limit under which its pool or handler was resumed.";
        }

        if (_requests.GetValueOrDefault(task) is not { HasStarted: false } request) return null;
        if (_workflowConcurrency.BlockersOf(request) is { } others)
            return $"the workflow's max_concurrency. {LimitText.HeldBy(others.Select(static candidate => candidate.Options.Task.Id), others.Count)}";
        if (_awaitingSlot.BlockersOf(request) is { } queued) return $"a slot, behind {queued.Count} tasks with limits.";

        // A task that may not contend yet is held up by whichever shared limit the contenders are waiting for.
        var awaited = _contenders.BlockersOf(request)?.Where(static other => !other.HasStarted).Select(static other => other.AwaitedLimit)
            .FirstOrDefault(other => other is not null && request.Options.Limits.Contains(other));
        return (awaited ?? request.AwaitedLimit) is { } limit ? $"{limit.Describe()}. {_permits.WaitReasonOf(request.KeyOf(limit))}" : null;
    }

    public void OnAnswers(NodeId owner, PermitAnswers answers)
    {
        foreach (var answer in answers.Answers)
        {
            if (answer.Id.Key.Namespace == TrialGate.Namespace) _trials.OnAnswer(owner, answer);
            else if (_permits.OnAnswer(owner, answer) is { } permit) OnAnswer(permit, answer);
        }
    }

    /// <summary>
    /// Advances the waiting requests, and returns the next task to plan again, or null. That task has passed its limits, lost a permit or
    /// been cancelled.
    /// </summary>
    public TaskRef? TakeChanged()
    {
        while (_workflowConcurrency.TakeAdmitted() is { } admitted) RequestNextPermit(admitted);
        var mayRequest = !PostponesRequests && !declared.AwaitsRecount;
        while (mayRequest && _contenders.TakeAdmitted() is { } contender) RequestNextPermit(contender);
        while (mayRequest && _requestsThisTurn < AwaitingSlotMax && _requesting.TakeAdmitted() is { } requesting)
        {
            _requestsThisTurn++;

            // A task's first permit is requested only after `_awaitingSlot` has admitted the task, in the loop below.
            if (requesting.Permits.Count == 0)
                _awaitingSlot.Enter(requesting, SlotClass.Of(requesting.Options), AwaitingSlotMax, requesting.Options.Precedence);
            else _permits.Request(requesting, requesting.AwaitedLimit!);
        }

        while (_awaitingSlot.TakeAdmitted() is { } next) _permits.Request(next, next.AwaitedLimit!);
        return _changedTasks.TryDequeue(out var task) ? task : _trials.TakeChanged() ?? _throttled.TakeAdmitted()?.Task;
    }

    /// <summary>Ages the waiting tasks, and renews the permits.</summary>
    public void OnTick()
    {
        _workflowConcurrency.Age(turn.Now.WallMs);
        _throttled.Age(turn.Now.WallMs);
        _contenders.Age(turn.Now.WallMs);
        _trials.OnTick();
        while (_backingOff.TryDequeue(out var waiter))
        {
            if (!waiter.HasStarted && _requests.GetValueOrDefault(waiter.Options.Ref) == waiter) RequestNextPermit(waiter);
        }

        foreach (var permit in _permits.Renew())
        {
            // A task that is paused while it waits for a slot or another limit must release its permits, which planning it achieves.
            var request = permit.Request;
            if (request.HasStarted) continue;
            if (ReleaseExpiredPermits(request) || (permit.IsGranted && IsPaused(request))) _changedTasks.Enqueue(request.Options.Ref);
            else if (HasReservationEnded(request)) GiveWay(request);
        }
    }

    /// <summary>Sends this turn's permit requests and releases.</summary>
    public void Flush()
    {
        _requestsThisTurn = 0;
        _permits.Flush();
        _trials.Flush();
    }

    // The nearest max_concurrency up the tree applies. A loop enforces its own max_concurrency by admitting elements, so it isn't counted
    // here.
    private static (WorkflowId Owner, int Max)? MaxConcurrencyOf(WorkflowCells? cells) => cells?.Definition switch
    {
        null or { Template.MaxConcurrency: > 0 } => null,
        { MaxConcurrency: > 0 and var max } => (cells.Id, max),
        _ => MaxConcurrencyOf(cells.Parent),
    };

    private bool MayBeLimited(WorkflowCells cells, TaskDefinition task) =>
        task.Scheduling.Limits.Count > 0 || MaxConcurrencyOf(cells) is not null || declared.Find(task) is { Limits.Count: > 0 };

    private bool IsPaused(PermitRequest request) => request.Options.Cells.IsPaused || store.System.Pause.IsPaused
        || store.System.Pause.Pools.PauseOf(request.Options.Cells, request.Options.Task) is not null;

    private bool HasReservationEnded(PermitRequest request) =>
        request is { Reservation.Ticks: > 0, Permits: [{ IsGranted: true }, ..], AwaitedLimit: not null }
        && request.ReservedUntilTicks <= turn.Now.Ticks;

    private bool TryPassLimits(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
    {
        if (_requests.GetValueOrDefault(options.Ref) is { HasStarted: false, Options: var old }
            && (old.Precedence.Key != options.Precedence.Key || !old.Limits.SequenceEqual(options.Limits)))
            Close(options.Ref, isHandedOver: false);
        var hasLimits = options.Limits.Count > options.Throttles.Length || MaxConcurrencyOf(cells) is not null;
        if (!(hasLimits ? LacksMemory(options) : options.Throttles.Length > 0)) _throttled.Leave(new(options.Ref));
        else if (!TryEnterThrottle(cells, options, hasLimits ? RequestsOnFullNodeMax : AwaitingSlotMax)) return false;
        if (!hasLimits && options.Throttles.Length == 0) return true;

        if (Find(options.Ref, generation, attempt) is { } existing)
            return existing.HasStarted
                || (!ReleaseExpiredPermits(existing) && existing is { HasPassedMaxConcurrency: true, AwaitedLimit: null });
        var request = Open(cells, options, generation, attempt);
        if (MaxConcurrencyOf(cells) is var (owner, max)) _workflowConcurrency.Enter(request, owner, max, options.Precedence);
        else RequestNextPermit(request);
        return false;
    }

    private bool TryEnterThrottle(WorkflowCells cells, ResolvedTaskOptions options, int max)
    {
        var task = new ThrottledTask(options.Ref);
        if (_throttled.IsAdmitted(task)) return true;
        _throttled.Enter(task, (cells.Submission!.Namespace, options.Task.Need), max, options.Precedence);
        return false;
    }

    // The owners of a task charge the memory of its request only if the task has stored limits.
    private static bool IsChargedByPlanner(ResolvedTaskOptions options) =>
        options.Task.Scheduling.Limits.Count == 0 && options.Limits.Count > options.Throttles.Length;

    // A task that got its request while there was room keeps it.
    private bool LacksMemory(ResolvedTaskOptions options) => store.Resources.IsMemoryFull && IsChargedByPlanner(options)
        && (!_requests.ContainsKey(options.Ref) || _throttled.IsAdmitted(new(options.Ref)));

    // An unfinished task that is dropped here now belongs to another planner.
    private bool IsHandedOver(TaskRef task) => store.Find(task.Workflow)?.Run?[task.Task].IsTerminal() != true;

    private PermitRequest? Find(TaskRef task, int generation, int attempt) =>
        _requests.TryGetValue(task, out var candidate) && (candidate.Attempt.Generation, candidate.Attempt.Attempt) == (generation, attempt)
            ? candidate
            : null;

    private PermitRequest Open(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
    {
        Close(options.Ref, isHandedOver: false);
        var bytes = IsChargedByPlanner(options) ? MemoryAccount.PerPermitRequest : 0;
        store.Resources.Memory.Add(bytes);
        return _requests[options.Ref] = new PermitRequest(cells, options, generation, attempt) { ChargedBytes = bytes };
    }

    private void Close(TaskRef task, bool isHandedOver)
    {
        if (!_requests.Remove(task, out var request)) return;
        store.Resources.Memory.Add(-request.ChargedBytes);
        _workflowConcurrency.Leave(request);
        _contenders.Leave(request);
        ReleasePermits(request, from: 0, notifyOwner: !isHandedOver || !request.HasStarted);
    }

    private void ReleasePermits(PermitRequest request, int from, bool notifyOwner)
    {
        _requesting.Leave(request);
        _awaitingSlot.Leave(request);
        foreach (var permit in request.Permits.Skip(from)) _permits.Release(permit, notifyOwner);
        request.Permits.RemoveRange(from, request.Permits.Count - from);
    }

    // A permit that wasn't renewed may belong to another task by now. The permits after it are released too, to keep the order of
    // acquisition.
    private bool ReleaseExpiredPermits(PermitRequest request)
    {
        var firstExpired = request.Permits.FindIndex(permit => permit.IsGranted && permit.ValidUntilTicks <= turn.Now.Ticks);
        if (firstExpired < 0 || request.HasStarted) return false;
        ReleasePermits(request, firstExpired, notifyOwner: true);
        RequestNextPermit(request);
        return true;
    }

    private void RequestNextPermit(PermitRequest request)
    {
        request.HasPassedMaxConcurrency = true;
        if (request.AwaitedLimit is not { } next) _changedTasks.Enqueue(request.Options.Ref);
        // A task that can't wait asks the limit's owner at once. There are no more such tasks than granted permits.
        else if (request.MustNotWaitFor(next)) _permits.Request(request, next);
        else if (_contenders.TryPass(request))
        {
            var kind = (request.KeyOf(next), next.OnLimit, SlotClass.Of(request.Options), request.FairnessClass);
            _requesting.Enter(request, kind, RequestingMax, request.Options.Precedence);
        }
    }

    // Returns the task's permits, and lets it wait for the limit that is full. Queues are ordered by the time at which a task became ready,
    // so it keeps its position in each.
    private void GiveWay(PermitRequest request)
    {
        var isOldest = _contenders.IsOldestToGiveWay(request);
        request.HasGivenWay = true;
        if (isOldest) request.TimesGivenWay++;

        // The task may also be giving way to the older tasks of each other planner.
        var (reservations, remainder) = Math.DivRem(request.TimesGivenWay, GivesWayPerReservation + (2 * turn.Placement.LivePeers.Count()));
        var (awaited, period) = (request.AwaitedLimit, request.Options.Limits.Max(static limit => limit.Period));
        request.Reservation = isOldest && remainder == 0
            ? (period > ReservationMin ? period : ReservationMin) * (1 << Math.Min(reservations - 1, ReservationDoublingsMax))
            : TimeSpan.Zero;

        // Two tasks that each hold the permit that the other needs both give way, and could swap their permits forever. So a task backs
        // off now and then, and starts again in the order that all tasks share.
        request.TriesSinceBackoff = (request.TriesSinceBackoff + 1) % GivesWayPerBackoff;
        var backsOff = request.TriesSinceBackoff == 0 && request.Reservation == TimeSpan.Zero;
        request.FirstLimit = !backsOff && awaited is { IsRate: true } ? awaited : null;
        ReleasePermits(request, from: 0, notifyOwner: true);
        if (backsOff) _backingOff.Enqueue(request);
        else RequestNextPermit(request);
    }

    private void OnAnswer(Permit permit, PermitAnswer answer)
    {
        var request = permit.Request;
        var isPending = !permit.IsGranted && !request.HasStarted;
        if (answer.Verdict == PermitVerdict.Revoked || (answer.Verdict == PermitVerdict.Refused && isPending))
        {
            request.Cancellation = LimitText.Cancellation(permit.Limit, answer);
            _changedTasks.Enqueue(request.Options.Ref);
        }
        else if (isPending && answer.Verdict == PermitVerdict.Granted) OnGranted(permit, request);
        else if (isPending && request.MustNotWaitFor(permit.Limit)) GiveWay(request);
        else if (isPending) _awaitingSlot.Leave(request);
    }

    private void OnGranted(Permit permit, PermitRequest request)
    {
        permit.IsGranted = true;
        if (request.Permits.Count == 1) request.ReservedUntilTicks = turn.Now.After(request.Reservation);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                request.Permits.TrueForAll(static requested => requested.IsGranted),
                "a task acquires its permits one at a time");
        }

        _requesting.Leave(request);
        // A task that waits for another limit must not count as waiting for a slot. It would block tasks that may be ahead of it in that
        // limit's queue.
        if (request.AwaitedLimit is null) _awaitingSlot.ForceAdmit(request, SlotClass.Of(request.Options), AwaitingSlotMax);
        else _awaitingSlot.Leave(request);
        RequestNextPermit(request);
    }

    private sealed record ThrottledTask(TaskRef Task);
}
