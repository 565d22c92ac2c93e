using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A signal or a cancellation is on disk when it is acknowledged. A cancelled workflow runs only cleanup tasks, and isn't shown as
/// running again. Other checkers derive what must happen from the stored cells, and this one ties those to what clients were told.
/// </summary>
internal sealed class AcknowledgedChangesHoldChecker(Simulator simulator) : IChecker, IObserver
{
    // Without faults, a change reaches all owners within this time.
    private static readonly TimeSpan ReplicationTime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<WorkflowId, TimeSpan> _cancellations = [];

    // When these cancellations were sent, no node had the run as stopped. A stop from before a retry doesn't count for them.
    private readonly HashSet<(WorkflowId Run, TimeSpan SentAt)> _needingNewStop = [];
    private string? _violation;

    public string Name => "AcknowledgedChangesHold";

    public bool IsEventual => false;

    private FaultEvidence Evidence => simulator.Evidence;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnCommandSent(Command command)
    {
        if (command is CancelCommand { Id: var id }
            && simulator.Nodes.All(node => node.LastReplica?.Find(id) is null or { Phase: WorkflowPhase.Active }))
            _needingNewStop.Add((id, simulator.Elapsed));
    }

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply) => _violation ??= (command, reply) switch
    {
        (SignalCommand signal, Submitted) => CheckSignal(signal),
        (CancelCommand cancel, CancelAccepted { State: var state }) when !state.IsTerminal() => CheckCancellation(cancel.Id, sentAt),
        (GetCommand get, Shown { View.State: WorkflowState.Running }) => CheckRunning(get.Id, sentAt),
        _ => null,
    };

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (!_cancellations.ContainsKey(cell.Key.Workflow) || Evidence.Writes.Find(cell) is not { IsClaim: true }) return;
        var cells = Owners.Cells(simulator.Nodes[node], cell.Key.Workflow)!;
        var task = cells.Definition!.Tasks[(int)cell.Key.Subkey.A];
        if (cells is { Phase: WorkflowPhase.Cancelling, Definition.Kind: not WorkflowKind.Method } && task.Flow.Section == Section.Tasks)
            _violation ??= $"n{node} started task {task.Id} of {cells.Id}, which it knew to be cancelled";
    }

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        var id = task.Attempt.Workflow;
        if (outcome.Kind == AttemptOutcomeKind.Stopped || !_cancellations.TryGetValue(id, out var acknowledgedAt)) return;
        if (simulator.Elapsed < acknowledgedAt + ReplicationTime || MayBeReopened(id)) return;
        var definition = simulator.UpNodes.Select(one => Owners.Cells(one, id)?.Definition).OfType<WorkflowDefinition>().FirstOrDefault();
        if (definition?.Tasks[task.Attempt.Task].Flow.Section != Section.Tasks) return;
        var wasOutOfReach = Evidence.WasDisrupted(task.Attempt, simulator.Elapsed)
            || StopsOf(id).Any(stop => Evidence.WasDisrupted(stop, simulator.Elapsed));
        if (wasOutOfReach && simulator.Excuses.Use(Excuse.OtherSideContinues, id)) return;
        _violation ??= $"task {task.Attempt.Task} of {id} ran until {simulator.Elapsed}, although it was cancelled at {acknowledgedAt}";
    }

    private bool MayBeReopened(WorkflowId id) => Evidence.Deletions.WasDeleted(id)
        || StopsOf(id).Any(stop => Evidence.Requests.MayHaveArrived<RetryCommand>(Evidence.Writes.RootOf(id), stop.At));

    private string? CheckSignal(SignalCommand signal)
    {
        var key = new Subkey(StableHash.Of(signal.Name), StableHash.Of(signal.EventId));

        // An earlier run of the chain may have stored a signal with a custom ID. All of those runs are in one bucket.
        var writes = signal.HasCustomId ? Evidence.Writes.InBucket(Buckets.BucketOf(signal.Id.Place)) : Evidence.Writes.OfRun(signal.Id);
        return writes.Any(write => write is { Kind: CellKind.Event, WasDurable: true } && write.Cell.Key.Subkey with { C = 0 } == key)
            ? null
            : $"signal {signal.EventId} for {signal.Id} was acknowledged, but no node has stored it";
    }

    private string? CheckCancellation(WorkflowId id, TimeSpan askedAt)
    {
        _cancellations[id] = simulator.Elapsed;
        var since = _needingNewStop.Contains((id, askedAt)) ? askedAt : TimeSpan.Zero;
        return StopsOf(id).Any(stop => stop.At >= since) ? null : $"the cancellation of {id} was acknowledged, but no node has stored it";
    }

    private string? CheckRunning(WorkflowId id, TimeSpan askedAt)
    {
        if (!_cancellations.TryGetValue(id, out var acknowledgedAt) || askedAt < acknowledgedAt + ReplicationTime) return null;
        var stops = StopsOf(id).ToList();
        if (MayBeReopened(id)) return null;
        if (stops.Exists(static stop => stop.IsLost) && simulator.Excuses.Use(Excuse.EffectLostWithDisk, id)) return null;
        var holders = Evidence.Writes.SubmissionsOf(id).SelectMany(static write => write.Disks).Append(stops[0].Node);
        var mayBeStale = holders.Any(node => Evidence.Disruptions.Affected(node, askedAt, simulator.Elapsed));
        return mayBeStale && simulator.Excuses.Use(Excuse.OtherSideContinues, id)
            ? null
            : $"{id} is shown as running at {simulator.Elapsed}, although its cancellation was acknowledged at {acknowledgedAt}";
    }

    private IEnumerable<TrackedWrite> StopsOf(WorkflowId id) =>
        Evidence.Writes.Of(id).Where(static write => write.Kind is CellKind.Phase or CellKind.PhaseEntered);
}
