using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Pools;
using Swim.Core.Primitives;

namespace Swim.Core.Execution.Workers;

/// <summary>
/// Manages the workers that are connected to this node, on behalf of <c>SchedulerCore</c>. It accepts their connections, pings them,
/// dismisses those that stop responding, and chooses the worker for each dispatched attempt.
/// </summary>
internal sealed class WorkerTable
{
    /// <summary>The maximum number of workers on one node.</summary>
    public const int WorkersMax = 20_000;

    private static readonly Refused Full = new(RefusalReason.ResourceExhausted, "TOO_MANY_WORKERS",
        $"This node has its limit of {WorkersMax} workers, or of {SlotGroups.CountMax} kinds of them. Use another node.");

    private static readonly Refused Draining =
        new(RefusalReason.Unavailable, "DRAINING", "This node takes no new tasks. Use another node.");

    private static readonly Refused Replaced =
        new(RefusalReason.AlreadyExists, "WORKER_REPLACED", "A worker with the same ID has connected. Give each worker its own ID.");

    private static readonly Refused Unheard =
        new(RefusalReason.Unavailable, "NO_HEARTBEAT", "The worker's lease has ended. Answer each ping with a heartbeat.");

    private readonly SortedDictionary<long, Worker> _workers = [];
    private readonly Dictionary<string, Worker> _byId = [];
    private readonly LastDeciders _deciders = new();

    public WorkerTable(EndReports ends, NoteBook notes) =>
        (Attempts, Catalog) = (new WorkerAttempts(ends, notes), new CatalogSender(Groups));

    public SlotGroups Groups { get; } = new();

    public WorkerAttempts Attempts { get; }

    public CatalogSender Catalog { get; }

    /// <summary>True while the node takes no new tasks. Idle workers are then sent to other nodes.</summary>
    public bool IsDraining { get; set; }

    public Worker? Find(string id) => _byId.GetValueOrDefault(id);

    public void OnPlacement(ExecutorCall call)
    {
        foreach (var group in Groups.All) group.Ledger.Keep(call.Placement);
        Catalog.OnPlacement();
    }

    public void OnInput(ExecutorCall call, long connection, WorkerInput input)
    {
        if (input is SupervisorInput told) OnSupervisor(call, told);
        if (!_workers.TryGetValue(connection, out var worker) && input is WorkerHello hello) OnHello(call, connection, hello);
        if (worker is not { IsConnected: true }) return;
        if (input is WorkerGone) Disconnect(call, worker);
        else OnHeard(call, worker, input);
        Catalog.Tend(call);
    }

    public void OnDemand(ExecutorCall call, NodeId planner, CreditDemand demand)
    {
        var group = Groups.Find(demand.Group);
        group?.Ledger.OnDemand(planner, demand);
        group?.Grant(call);
    }

    /// <summary>Assigns a dispatched attempt to the least busy worker that can run it. Returns false if none has an idle slot.</summary>
    public bool TryAssign(ExecutorCall call, NodeId planner, Dispatch dispatch)
    {
        var terms = dispatch.ForWorker!;
        var group = terms.Group == 0 ? FirstWithRoom(dispatch.Tool, terms.Capabilities) : Groups.Find(terms.Group);
        if (group?.Next is not { } slots || !group.Kind.Meets(dispatch.Tool, terms.Capabilities)) return false;
        if (terms.Decide is not null && group.WorkerIds.Count > 1) slots = ChooseDecider(dispatch.Attempt, slots);
        Attempts.Assign(call, planner, dispatch, slots);
        return true;
    }

    /// <summary>
    /// Checks the workers and their attempts, and grants idle slots. <paramref name="length"/> is the time since the last tick.
    /// </summary>
    public void Tend(ExecutorCall call, TimeSpan length, bool isHeartbeatDue)
    {
        if (Groups.Version == 0) return;
        foreach (var worker in _workers.Values.ToList()) Tend(call, worker, length, isHeartbeatDue);
        Attempts.Tend(call, isHeartbeatDue);
        Groups.Tend(call.Now);
        foreach (var group in Groups.All)
        {
            // This also repeats the recalls that weren't answered.
            group.Ledger.Close(IsDraining);
            group.Grant(call);
        }

        Catalog.Tend(call);
    }

    // The worker that made a run's last decision needs no replay, so it is preferred. It isn't waited for, and isn't preferred after a
    // failure.
    private WorkerSlots ChooseDecider(AttemptId attempt, WorkerSlots leastBusy)
    {
        var last = attempt.Attempt == 1 && _deciders.Find(attempt.Workflow) is { } id ? Find(id) : null;
        var chosen = last?.Slots.Find(slots => slots.Group == leastBusy.Group && slots.Idle > 0) ?? leastBusy;
        _deciders.Note(attempt.Workflow, chosen.Worker.Id);
        return chosen;
    }

    private SlotGroup? FirstWithRoom(string tool, string capabilities) =>
        Groups.All.FirstOrDefault(group => group.Next is not null && group.Kind.Meets(tool, capabilities));

    private void Tend(ExecutorCall call, Worker worker, TimeSpan length, bool isPingDue)
    {
        foreach (var slots in worker.Slots) slots.Group.FollowBreaker(call, slots);
        // Handlers in this process are alive as long as the process is, however busy they are.
        if (!worker.IsInProcess || !worker.IsConnected) worker.Silent += length;
        Groups.Refresh(call, worker);
        if (worker.Silent >= WorkerTiming.Lease) Dismiss(call, worker, Unheard);
        else if (IsDraining && !worker.IsInProcess && worker.Attempts.Count == 0) Dismiss(call, worker, Draining);
        else if (isPingDue && worker.IsConnected) call.Outbox.Add(new PingWorker(worker.Connection, worker.IsDraining));
    }

    private void OnHello(ExecutorCall call, long connection, WorkerHello hello)
    {
        var (worker, former) = (new Worker(connection, hello), _byId.GetValueOrDefault(hello.Id));
        if (former is not null) HangUp(call, former, Replaced);
        var refusal = IsDraining && !hello.IsInProcess && hello.Tokens.Count == 0 ? Draining
            : _workers.Count >= WorkersMax || !Groups.TryJoin(worker, hello) ? Full : null;
        if (refusal is not null)
        {
            HangUp(call, worker, refusal);
            return;
        }

        _workers[connection] = _byId[hello.Id] = worker;
        Attempts.Adopt(call, worker, hello.Tokens);
        // An attempt of the previous connection that the worker didn't bring along never reached it.
        if (former is not null) Remove(call, former);
        call.Outbox.Add(new PingWorker(connection));
    }

    private void OnSupervisor(ExecutorCall call, SupervisorInput input)
    {
        if (Find(input.WorkerId) is not { } worker) return;
        worker.IsRetired = true;
        Groups.Refresh(call, worker);
        if (input is WorkerExited) Dismiss(call, worker, Unheard);
    }

    private void OnHeard(ExecutorCall call, Worker worker, WorkerInput input)
    {
        worker.Silent = TimeSpan.Zero;
        worker.HasAnswered |= input is WorkerHeartbeat;
        worker.IsDraining |= input is WorkerDrains;
        Groups.Refresh(call, worker);
        if (input is WorkerDrains) call.Outbox.Add(new PingWorker(worker.Connection, IsDrained: true));
        if (input is AttemptInput said) Attempts.OnInput(call, worker, said);
    }

    private void Dismiss(ExecutorCall call, Worker worker, Refused why)
    {
        HangUp(call, worker, why);
        Remove(call, worker);
    }

    private void HangUp(ExecutorCall call, Worker worker, Refused why)
    {
        if (!worker.IsConnected) return;
        call.Outbox.Add(new DismissWorker(worker.Connection, why));
        Disconnect(call, worker);
    }

    private void Disconnect(ExecutorCall call, Worker worker)
    {
        worker.IsConnected = false;
        Groups.Leave(call, worker);
        if (worker.Attempts.Count == 0) Remove(call, worker);
    }

    private void Remove(ExecutorCall call, Worker worker)
    {
        // A handler may ignore its cancellation, and a process may be killed before it has reported. During a graceful stop, neither must
        // count as a crash.
        if (worker.IsDraining || IsDraining)
        {
            foreach (var attempt in worker.Attempts.Values) Attempts.TryStop(call, attempt.Id, Losses.Stop);
        }

        Attempts.Lose(call, worker);
        _workers.Remove(worker.Connection);
        if (_byId.GetValueOrDefault(worker.Id) == worker) _byId.Remove(worker.Id);
    }
}
