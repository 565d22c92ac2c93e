using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Flows;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A promise of control flow. Each write is judged by what its node held then. Each tree is judged as it stands after the heal, or when
/// it is collected. The methods give what contradicts the promise, or null.
/// </summary>
internal abstract class FlowChecker(FlowLedger ledger) : IChecker, IObserver
{
    private string? _violation;

    // The last verdict on all trees. It holds until a node stores something, or a client is acked.
    private (int Acked, string? Wrong)? _judged;

    public abstract string Name { get; }

    // What was broken on the way stays so, and need not be waited for.
    public bool IsEventual => _violation is null;

    protected FlowLedger Ledger => ledger;

    public string? FindViolation(Simulator cluster)
    {
        if (_violation is null && ledger.Work.Acked.Count() is var acked && _judged?.Acked != acked) _judged = (acked, OfAll(cluster));
        return _violation ?? _judged?.Wrong;
    }

    public void OnAppended(int node, ReadOnlyMemory<byte> record) => _judged = null;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (ledger.Writing is not { } state) return;
        if (ledger.Status is { } write) Note(node, Of(state, write.Task, OfWrite(write)));
        else if (cell.Key.Kind == CellKind.Tombstone && state.Run.Parent is null && !ledger.MayBeDeleted(state)) Note(node, OfTree(state));
        else Note(node, OfCell(state, cell, now));
    }

    public void OnTaskStarted(int node, StartTask task)
    {
        if (!ledger.Judges(task.Attempt.Workflow)) return;
        Note(node, ledger.ClaimOf(task.Attempt) is { } claim ? OfStart(task, claim) : $"{task.Attempt} began without a claim");
    }

    public void OnAssigned(SimAttempt attempt)
    {
        var given = attempt.Assignment.Dispatch;
        OnTaskStarted(-1, new StartTask(given.Attempt, given.Tool, given.Arguments, given.Timeout) { Call = given.Call });
    }

    protected static string? First(IEnumerable<string?> violations) => violations.FirstOrDefault(static wrong => wrong is not null);

    protected bool Use(Excuse excuse, FlowState state, int task) => ledger.Work.Cluster.Excuses.Use(excuse, (state.Run.Id, task));

    /// <summary>Uses an excuse for a result that was replaced, which takes a fault on the run's nodes or a manual retry.</summary>
    protected bool UseAfterMerge(Excuse excuse, FlowState state, int task) => ledger.Work.Cluster.Evidence is var evidence
        && (evidence.WasDisrupted(state.Run.Root) || evidence.Requests.WasSent<RetryCommand>(state.Run.Root)) && Use(excuse, state, task);

    protected virtual string? OfAll(Simulator cluster) => First(ledger.Work.Acked.Select(submission =>
        OfTree(ledger.StateOf(Owners.Cells(cluster.Owners.Of(submission.Id).First(), submission.Id)))));

    protected virtual string? OfWrite(FlowWrite write) => null;

    protected virtual string? OfCell(FlowState state, Cell cell, Now now) => null;

    protected virtual string? OfStart(StartTask task, FlowClaim claim) => null;

    protected virtual string? OfRun(FlowState state) => First(state.Run.Tasks.Select(task => Of(state, task, OfEnd(state, task))));

    protected virtual string? OfEnd(FlowState state, int task) => null;

    private static string? Of(FlowState state, int task, string? wrong) => wrong is null ? null : $"{state.NameOf(task)} {wrong}";

    private string? OfTree(FlowState? root) => First(ledger.TreeOf(root).Select(OfRun));

    private void Note(int node, string? wrong)
    {
        if (wrong is not null) _violation ??= $"at {ledger.Work.Cluster.Elapsed} on {(node < 0 ? "a worker" : $"n{node}")}: {wrong}";
    }
}
