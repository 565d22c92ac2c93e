using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Manages the workers that are connected to this node, on behalf of <c>SchedulerCore</c>. It accepts their connections, pings them,
/// dismisses those that stop responding, and chooses the worker for each dispatched attempt.
/// </summary>
internal sealed class WorkerTable
{
    /// <summary>The maximum number of workers on one node.</summary>
    public const int WorkersMax = 20_000;

    // Error: TOO_MANY_WORKERS (overload). The node has reached a [worker limit](docs/reference/worker-protocol.md#limits).
    // Remedy: Connect to another node.
    private static readonly Refused Full = new(RefusalReason.ResourceExhausted, "TOO_MANY_WORKERS",
        $"This node has its limit of {WorkersMax} workers, or of {SlotGroupTable.CountMax} kinds of them. Use another node.");

    private static readonly Refused Draining =
        new(RefusalReason.Unavailable, "DRAINING", "This node takes no new tasks. Use another node.");

    // Error: WORKER_REPLACED (conflict). Another worker connected with the same ID.
    // Remedy: Give each worker process a unique ID.
    private static readonly Refused Replaced =
        new(RefusalReason.AlreadyExists, "WORKER_REPLACED", "A worker with the same ID has connected. Give each worker its own ID.");

    // Error: NO_HEARTBEAT (unavailable). A worker's lease expired, because it didn't answer pings.
    // Remedy: Reconnect, and reply to every `ping`.
    private static readonly Refused NoHeartbeat =
        new(RefusalReason.Unavailable, "NO_HEARTBEAT", "The worker's lease has ended. Answer each ping with a heartbeat.");

    private readonly SortedDictionary<long, Worker> _workers = [];
    private readonly Dictionary<string, Worker> _byId = [];
    private readonly DecisionAffinityCache _decisionAffinity = new();

    public WorkerTable(OutcomeReporter outcomes, NoteBufferTable notes) =>
        (Attempts, Catalog) = (new WorkerAttemptTable(outcomes, notes), new CatalogSender(Groups));

    public SlotGroupTable Groups { get; } = new();

    public WorkerAttemptTable Attempts { get; }

    public CatalogSender Catalog { get; }

    /// <summary>True while the node takes no new tasks. Idle workers are then sent to other nodes.</summary>
    public bool IsDraining { get; set; }

    public Worker? Find(string id) => _byId.GetValueOrDefault(id);

    public void OnPlacementChanged(ExecutorContext context)
    {
        foreach (var group in Groups.All) group.Ledger.Keep(context.Placement);
        Catalog.OnPlacementChanged();
    }

    public void OnInput(ExecutorContext context, long connection, WorkerInput input)
    {
        if (input is SupervisorInput supervisorInput) OnSupervisor(context, supervisorInput);
        if (!_workers.TryGetValue(connection, out var worker) && input is WorkerHello hello) OnHello(context, connection, hello);
        if (worker is not { IsConnected: true }) return;
        if (input is WorkerGone) Disconnect(context, worker);
        else OnWorkerMessage(context, worker, input);
        Catalog.OnTick(context);
    }

    public void OnDemand(ExecutorContext context, NodeId planner, CreditDemand demand)
    {
        var group = Groups.Find(demand.Group);
        group?.Ledger.OnDemand(planner, demand);
        group?.Grant(context);
    }

    /// <summary>Assigns a dispatched attempt to the least busy worker that can run it. Returns false if none has an idle slot.</summary>
    public bool TryAssign(ExecutorContext context, NodeId planner, Dispatch dispatch)
    {
        var options = dispatch.ForWorker!;
        var group = options.Group == 0 ? FirstWithIdleSlot(dispatch.Tool, options.Capabilities) : Groups.Find(options.Group);
        if (group?.Next is not { } slots || !group.Kind.Meets(dispatch.Tool, options.Capabilities)) return false;
        if (options.Decide is not null && group.WorkerIds.Count > 1) slots = ChooseWorkerForDecision(dispatch.Attempt, slots);
        Attempts.Assign(context, planner, dispatch, slots);
        return true;
    }

    /// <summary>
    /// Checks the workers and their attempts, and grants idle slots. <paramref name="tickLength"/> is the time since the last tick.
    /// </summary>
    public void OnTick(ExecutorContext context, TimeSpan tickLength, bool isHeartbeatDue)
    {
        if (Groups.Version == 0) return;
        foreach (var worker in _workers.Values.ToList()) CheckWorker(context, worker, tickLength, isHeartbeatDue);
        Attempts.OnTick(context, isHeartbeatDue);
        Groups.OnTick(context.Now);
        foreach (var group in Groups.All)
        {
            // This also repeats the recalls that weren't answered.
            group.Ledger.Close(IsDraining);
            group.Grant(context);
        }

        Catalog.OnTick(context);
    }

    // A decision runs the code of a workflow method to get its next steps. The worker that made the run's last decision needs no replay, so
    // it is preferred. It isn't waited for if it is busy, and isn't preferred for a retry.
    private WorkerSlots ChooseWorkerForDecision(AttemptId attempt, WorkerSlots leastBusy)
    {
        var last = attempt.Attempt == 1 && _decisionAffinity.Find(attempt.Workflow) is { } id ? Find(id) : null;
        var chosen = last?.Slots.Find(slots => slots.Group == leastBusy.Group && slots.Idle > 0) ?? leastBusy;
        _decisionAffinity.Record(attempt.Workflow, chosen.Worker.Id);
        return chosen;
    }

    private SlotGroup? FirstWithIdleSlot(string tool, string capabilities) =>
        Groups.All.FirstOrDefault(group => group.Next is not null && group.Kind.Meets(tool, capabilities));

    private void CheckWorker(ExecutorContext context, Worker worker, TimeSpan tickLength, bool isPingDue)
    {
        foreach (var slots in worker.Slots) slots.Group.ApplyBreakerState(context, slots);
        // Handlers in this process are alive as long as the process is, however busy they are.
        if (!worker.IsInProcess || !worker.IsConnected) worker.SilentFor += tickLength;
        Groups.Refresh(context, worker);
        if (isPingDue && worker.Abandoned.Count > 0) AbandonedHandlerReporter.Repeat(context, worker, IsDraining);
        if (worker.SilentFor >= WorkerTiming.Lease) Dismiss(context, worker, NoHeartbeat);
        else if (IsDraining && !worker.IsInProcess && worker.Attempts.Count == 0) Dismiss(context, worker, Draining);
        else if (isPingDue && worker.IsConnected) context.Outbox.Add(new PingWorker(worker.Connection, worker.IsDraining));
    }

    private void OnHello(ExecutorContext context, long connection, WorkerHello hello)
    {
        var (worker, previous) = (new Worker(connection, hello), _byId.GetValueOrDefault(hello.Id));
        if (previous is not null) CloseConnection(context, previous, Replaced);
        var rejection = IsDraining && !hello.IsInProcess && hello.Tokens.Count == 0 ? Draining
            : _workers.Count >= WorkersMax || !Groups.TryJoin(worker, hello) ? Full : null;
        if (rejection is not null)
        {
            CloseConnection(context, worker, rejection);
            return;
        }

        _workers[connection] = _byId[hello.Id] = worker;
        Attempts.Adopt(context, worker, hello.Tokens);
        // An attempt of the previous connection that the worker didn't bring along never reached it.
        if (previous is not null) Remove(context, previous);
        context.Outbox.Add(new PingWorker(connection));
    }

    private void OnSupervisor(ExecutorContext context, SupervisorInput input)
    {
        if (Find(input.WorkerId) is not { } worker) return;
        worker.IsRetired = true;
        Groups.Refresh(context, worker);
        if (input is WorkerExited) Dismiss(context, worker, NoHeartbeat);
    }

    private void OnWorkerMessage(ExecutorContext context, Worker worker, WorkerInput input)
    {
        worker.SilentFor = TimeSpan.Zero;
        if (input is WorkerHeartbeat heartbeat) (worker.HasAnsweredPing, worker.IsStalled) = (true, heartbeat.IsStalled);
        worker.IsDraining |= input is WorkerDrains;
        Groups.Refresh(context, worker);
        if (input is WorkerDrains) context.Outbox.Add(new PingWorker(worker.Connection, IsDrained: true));
        if (input is AttemptInput attemptInput) Attempts.OnInput(context, worker, attemptInput);
    }

    private void Dismiss(ExecutorContext context, Worker worker, Refused reason)
    {
        CloseConnection(context, worker, reason);
        Remove(context, worker);
    }

    private void CloseConnection(ExecutorContext context, Worker worker, Refused reason)
    {
        if (!worker.IsConnected) return;
        context.Outbox.Add(new DismissWorker(worker.Connection, reason));
        Disconnect(context, worker);
    }

    private void Disconnect(ExecutorContext context, Worker worker)
    {
        worker.IsConnected = false;
        Groups.Leave(context, worker);
        if (worker.Attempts.Count == 0) Remove(context, worker);
    }

    private void Remove(ExecutorContext context, Worker worker)
    {
        // A handler may ignore its cancellation, and a process may be killed before it has reported. During a graceful stop, neither must
        // count as a crash.
        if (worker.IsDraining || IsDraining)
        {
            foreach (var attempt in worker.Attempts.Values) Attempts.TryStop(context, attempt.Id, LossPolicy.Stop);
        }

        Attempts.AbandonAll(context, worker);
        _workers.Remove(worker.Connection);
        if (_byId.GetValueOrDefault(worker.Id) == worker) _byId.Remove(worker.Id);
    }
}
