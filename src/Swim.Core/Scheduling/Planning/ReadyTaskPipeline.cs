using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Holds the components in which a ready task waits before it is claimed: timers, pauses, circuit breakers, limits, the ready queue and the
/// search for a free slot. It routes messages and ticks to them, and removes a task from all of them at once. <c>TaskParker</c> decides
/// where each task waits.
/// </summary>
internal sealed class ReadyTaskPipeline
{
    /// <summary>The kind of the timer that starts a turn when no input arrives.</summary>
    public const int TimerKind = 2;

    private const int CatchUpSteps = 2;

    private static readonly TimeSpan ShortDelay = TimeSpan.FromMilliseconds(10);

    // A later deadline needs no timer yet, because the periodic tick comes first.
    private static readonly TimeSpan TimerLookahead = TimeSpan.FromMilliseconds(200);

    private readonly TurnContext _turn;
    private readonly CellStore _store;
    private readonly ClusterPause _pause;
    private readonly BacklogAdvertiser _advertiser;
    private readonly PreemptionRequester _preemptions;
    private readonly StalePermitFinder _stalePermits;
    private IReadOnlyList<PoolPause> _seenPauses = [];
    private long _seenOffersVersion;

    // Selects the tasks whose declared limits have changed since the running attempts were last counted.
    private readonly List<Predicate<TaskDefinition>> _uncountedChanges = [];

    // The time for which the wake-up timer was last set.
    private long _timerTicks = long.MinValue;

    // True while more timers are due than one turn may handle. `_timersAfterStep` is the number that the last step left in the queue.
    private bool _isInBurst;
    private int _timersAfterStep;

    public ReadyTaskPipeline(TurnContext turn, CellStore store)
    {
        _turn = turn;
        _store = store;
        _pause = store.System.Pause;
        Timers = new DeadlineQueue(turn);
        Paused = new PausedTaskQueue(turn.Settings.Aging);
        Breakers = new CircuitBreakerTable(turn, Timers);
        Backlog = new BacklogTracker(turn, store);
        Declared = new DeclaredLimitTable(turn);
        LimitGate = new LimitGate(turn, store, Declared);
        LimitOwner = new LimitOwner(turn);
        LimitHandover = new LimitHandover(turn, store, LimitOwner, LimitGate);
        _stalePermits = new StalePermitFinder(turn, store, LimitOwner, LimitGate);
        Queue = new ReadyQueue(turn, store, Offers);
        _advertiser = new BacklogAdvertiser(turn, Offers, Queue.Tasks);
        _preemptions = new PreemptionRequester(turn, Queue.Tasks, _advertiser);
        Credits = new WorkStealingScheduler(turn, Offers, _advertiser);
        Unserved = new UnservedTaskMonitor(turn, Queue.Tasks, Offers);
    }

    /// <summary>The count of tasks that haven't started, which limits new submissions.</summary>
    public BacklogTracker Backlog { get; }

    /// <summary>The timers of tasks and workflows, such as retry delays and timeouts.</summary>
    public DeadlineQueue Timers { get; }

    public PausedTaskQueue Paused { get; }

    public CircuitBreakerTable Breakers { get; }

    public DeclaredLimitTable Declared { get; }

    public LimitGate LimitGate { get; }

    /// <summary>
    /// The limits that this node enforces for all planners. <c>LimitGate</c> is this planner's side of the same protocol.
    /// </summary>
    public LimitOwner LimitOwner { get; }

    public LimitHandover LimitHandover { get; }

    public ReadyQueue Queue { get; }

    /// <summary>The nodes and worker groups that could run this planner's tasks.</summary>
    public SlotOfferTable Offers { get; } = new();

    /// <summary>The credits (promises of free slots) that executors have granted to this planner.</summary>
    public WorkStealingScheduler Credits { get; }

    public UnservedTaskMonitor Unserved { get; }

    /// <summary>Applies changes of members, workers and pauses. Call it before planning.</summary>
    public void Refresh()
    {
        _advertiser.Refresh();
        if (Backlog.TakeDepartedTasks() is { } tasks) Drop(tasks);
        ApplyPauseChanges();
        if (Declared.Refresh(Offers.Directory) is { } isAffected) ApplyLimitChanges(isAffected);
        if (Offers.Version != _seenOffersVersion) LimitGate.ReplanUnserved(Queue.IsServed);
        _seenOffersVersion = Offers.Version;
    }

    /// <summary>Resolves a task's options, together with the limits that its handler declares.</summary>
    public ResolvedTaskOptions OptionsOf(WorkflowCells cells, TaskDefinition task, params Limit[] throttles) =>
        new(cells, task, _turn.Now, Declared.Find(task), throttles);

    /// <summary>Counts the running attempts against their handlers' new limits, if those have changed.</summary>
    public void RecountIfLimitsChanged(IEnumerable<AttemptId> running)
    {
        if (_uncountedChanges.Count == 0) return;
        foreach (var attempt in running)
        {
            // A former planner may still track the claim, and would never release its permits.
            if (_store.Find(attempt.Workflow) is not { Definition: { } definition } cells || !_turn.Plans(cells) || !Backlog.Has(cells.Id))
                continue;
            var task = definition.Tasks[attempt.Task];
            if (_uncountedChanges.Exists(isAffected => isAffected(task)) && ClaimTracker.StatusOf(cells, attempt) is not null
                && !cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt))
                LimitGate.Recount(cells, task, attempt.Generation, attempt.Attempt);
        }

        _uncountedChanges.Clear();
    }

    /// <summary>Removes the tasks of a deleted workflow.</summary>
    public void RemoveWorkflow(WorkflowId workflow) => Drop(Backlog.RemoveWorkflow(workflow));

    private void Drop(IEnumerable<TaskRef> tasks)
    {
        foreach (var task in tasks)
        {
            Queue.Leave(task);
            LimitGate.Drop(task);
            Paused.Leave(task);
            Breakers.Leave(task);
        }
    }

    /// <summary>Handles a message about slots or limits, and ignores any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case CreditGrant grant:
                Credits.OnGrant(from, grant);
                break;
            case PermitAsks asks:
                LimitOwner.OnRequests(from, asks);
                break;
            case PermitAnswers answers:
                LimitGate.OnAnswers(from, answers);
                LimitOwner.OnAnswers(from, answers);
                break;
            case PermitQuery query:
                _stalePermits.OnQuery(query);
                break;
            case PermitsEnded ended:
                LimitOwner.OnEnded(ended.Permits);
                break;
            case LimitCountsAsk or LimitCountsTell or LimitFarewell or LimitFarewellAck:
                LimitHandover.OnMessage(from, message);
                break;
            case WorkerCatalog catalog:
                foreach (var marks in catalog.Groups.SelectMany(static group => group.Marks)) _store.System.Marks.Learn(marks);
                Offers.OnCatalog(from, catalog);
                _turn.Send(from, new WorkerCatalogAck(_turn.Placement.Epoch, catalog.Epoch, catalog.Version));
                break;
        }
    }

    /// <summary>
    /// Takes a task or workflow whose deadline has passed, whose limits have changed or whose pause has ended. Returns null if there is
    /// none.
    /// </summary>
    public TaskRef? TakeDue(bool isUrgentOnly) => Timers.TakeDue(isUrgentOnly) ?? LimitGate.TakeChanged() ?? Paused.TakeReleased();

    /// <summary>
    /// Returns how many timers this turn may handle. During a burst of timers the steps are short, because each job needs several turns to
    /// finish.
    /// </summary>
    public int BeginTimerStep()
    {
        _isInBurst = _isInBurst && Timers.NextTicks <= _turn.Now.Ticks;
        if (!_isInBurst) return _turn.Settings.WorkflowsPerStep;
        if (!_turn.IsTimerTurn) return 0;

        // A step also takes as many timers as were added since the last step. Otherwise, a steady stream of short delays would fall further
        // and further behind.
        var added = Math.Clamp(Timers.Count - _timersAfterStep, 0, CatchUpSteps * _turn.Settings.WorkflowsPerStep);
        return Math.Max(1, _turn.Settings.WorkflowsPerStep / 4) + added;
    }

    /// <summary>Records that this turn has used up its timer budget, which starts or continues a burst.</summary>
    public void EndTimerStep()
    {
        if (_turn.IsTimerTurn || !_isInBurst) _timersAfterStep = Timers.Count;
        _isInBurst = true;
    }

    /// <summary>Takes the first queued task for which there is a credit. Returns null if there is none.</summary>
    public DequeuedTask? TryDequeue() => Queue.TakeNext(Credits);

    /// <summary>Removes the task from all queues, and releases its limits.</summary>
    public void Leave(TaskRef task)
    {
        Timers.Remove(task);
        Queue.Leave(task);
        LimitGate.Release(task);
        Paused.Leave(task);
        Breakers.Leave(task);
    }

    public void OnTick()
    {
        Queue.Age();
        Paused.Age(_turn.Now.WallMs);
        Backlog.NamespaceUsage.OnTick();
        Breakers.OnTick();
        LimitGate.OnTick();
        LimitOwner.OnTick();
        LimitHandover.OnTick();
        Credits.OnTick();
        _preemptions.OnTick();
        Unserved.OnTick();
    }

    /// <summary>Sends the turn's messages about slots and limits, and sets the next timer.</summary>
    public void EndTurn()
    {
        Backlog.EndTurn();
        if (Backlog.IsBehind || LimitGate.IsBehind) WakeNextTurn();
        _advertiser.Flush();
        _preemptions.Flush();
        LimitGate.Flush();
        LimitOwner.Flush();
        LimitHandover.Flush();
        _stalePermits.Flush();
        if (_advertiser.NeedsTimer) WakeSoon();
        if (Timers.NextTicks < _turn.Now.After(TimerLookahead)) WakeAt(Timers.NextTicks);
    }

    public void WakeSoon() => WakeAt(_turn.Now.After(ShortDelay));

    /// <summary>Continues a long pass as soon as the pending inputs have been handled.</summary>
    public void WakeNextTurn() => WakeAt(_turn.Now.Ticks);

    // A throttle is a rate limit that an operator has put on a pool or handler. A new pause or throttle needs no wake-up, because every
    // task is checked again before it is claimed.
    private void ApplyPauseChanges()
    {
        var pauses = _pause.Pools.Active;
        if (pauses == _seenPauses) return;
        var hasChanged = !pauses.Select(EffectOf).SequenceEqual(_seenPauses.Select(EffectOf));
        _seenPauses = pauses;
        foreach (var options in hasChanged ? LimitGate.Unstarted.Where(static options => options.Throttles.Length > 0) : [])
            Paused.HoldBriefly(options.Ref, options.Precedence);
        Paused.Release(pauses);

        static (string, string, string) EffectOf(PoolPause pause) => (pause.Namespace, pause.Name, pause.Rate);
    }

    // The affected tasks are planned again in the order of the queue, a limited number in each turn.
    private void ApplyLimitChanges(Predicate<TaskDefinition> isAffected)
    {
        _uncountedChanges.Add(isAffected);
        var tasks = LimitGate.Unstarted.Select(static options => (Task: options.Ref, options.Precedence))
            .Concat(Queue.Tasks.Entries.Select(static entry => (Task: entry.Item, entry.Precedence)))
            .Concat(Breakers.BlockedTasks.Select(task => (Task: task, Precedence: new Precedence(Priority.Normal, _turn.Now.WallMs))));
        foreach (var (task, precedence) in tasks)
        {
            if (_store.Find(task.Workflow)?.Definition is { } definition && isAffected(definition.Tasks[task.Task]))
                Paused.HoldBriefly(task, precedence);
        }

        Paused.Release(_seenPauses);
    }

    private void WakeAt(long ticks)
    {
        ticks = Math.Max(ticks, _turn.Now.Ticks + Now.TicksPerMs);
        if (_turn.Now.Ticks >= _timerTicks || ticks < _timerTicks)
            _turn.Outbox.SetTimer(new NodeTimer(TimerKind, 0, 0), _timerTicks = ticks);
    }
}
