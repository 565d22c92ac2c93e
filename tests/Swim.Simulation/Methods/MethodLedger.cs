using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Lies;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Methods;

/// <summary>What workers and clients have seen of workflow methods. It reads a run once more when that is deleted.</summary>
internal sealed class MethodLedger
{
    // The other workers have lower numbers.
    private const int FirstWorker = 100;
    private static readonly TimeSpan BugLife = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ulong, MadeDecision> _decisions = [];
    private readonly Dictionary<WorkflowId, TimeSpan> _bugsMet = [];

    /// <summary>Starts so many workers, which report to it.</summary>
    public MethodLedger(Simulator cluster, int workers)
    {
        Cluster = cluster;
        cluster.CollectEvidence();
        cluster.Evidence.Deletions.Deleting += OnDeleting;
        cluster.Methods = this;
        for (var left = workers; left > 0; left--) StartWorker(home: null);
    }

    public Simulator Cluster { get; }

    /// <summary>The number of slots that the pools of each worker share, or 0 for no limit.</summary>
    public int TotalSlots { get; init; }

    /// <summary>True if steps and decisions are so short that planners prefer to run them in their own process.</summary>
    public bool HasShortHandlers { get; init; }

    /// <summary>True if the workers are those of version 0.7, which leave the effects of abandoned calls to an operator.</summary>
    public bool HasOldWorkers { get; set; }

    /// <summary>Called with each finished run that is about to be deleted, which is the last chance to check it.</summary>
    public Action<SubmittedRun>? BeforeDeletion { get; set; }

    /// <summary>True if somebody forces each run that is halted by a fork.</summary>
    public bool HasOperator { get; init; } = true;

    /// <summary>The submitted runs, and the child methods for which a worker was asked.</summary>
    public List<SubmittedRun> Runs { get; } = [];

    /// <summary>The runs that have ended, were read after the heal, and were never deleted.</summary>
    public IEnumerable<SubmittedRun> Ended =>
        Runs.Where(run => run is { HasEnded: true, Status: not null, Journal: not null, Root.HasEnded: true } && !WasDeleted(run.Id));

    public IEnumerable<MadeDecision> Decisions => _decisions.Values;

    /// <summary>The decisions that were carried out, each after its predecessor.</summary>
    public List<MadeDecision> CarriedOut { get; } = [];

    public List<StepExecution> Executions { get; } = [];

    /// <summary>The journals and inputs that workers could not apply.</summary>
    public List<(WorkflowId Run, string Why)> ReplayFaults { get; } = [];

    public void StartWorker(SimNode? home)
    {
        var index = FirstWorker + Cluster.MethodWorkers.Count;
        Cluster.MethodWorkers.Add(new SimWorker(Cluster, index, new MethodHandlers(this, Cluster.Draw($"handlers {index}"))) { Home = home });
    }

    /// <summary>Starts a worker in the process of each machine. Most have few slots, so that tasks have to wait or be stolen.</summary>
    public void StartInProcessWorkers()
    {
        var slots = Cluster.Draw("in-process slots").Pick([2, 4, 16]);
        foreach (var node in Cluster.Nodes)
        {
            var handlers = new MethodHandlers(this, Cluster.Draw($"in-process handlers {node.Index}")) { Slots = slots };
            Cluster.MethodWorkers.Add(new InProcessWorker(Cluster, node, handlers));
        }
    }

    public SubmittedRun? Find(WorkflowId run) => Runs.Find(one => one.Id == run);

    public MadeDecision? FindDecision(ulong id) => _decisions.GetValueOrDefault(id);

    public SubmittedRun? ChildOf(MadeCall call) => Runs.Find(run => run.Parent?.Call == call);

    /// <summary>Returns the latest decision of a run that was carried out. A retry may have made it void.</summary>
    public MadeDecision? HeadOf(SubmittedRun run) => CarriedOut.Where(made => made.Run == run.Id).MaxBy(static made => made.At);

    /// <summary>Returns the last decision in the journal of a run that has ended.</summary>
    public MadeDecision? LastOf(SubmittedRun run) => run.Journal is [.., var last] ? _decisions.GetValueOrDefault(last.Id) : null;

    /// <summary>Finds the execution that has returned this result or failure.</summary>
    public StepExecution? SourceOf(DecisionInput end)
    {
        var receipt = MethodJson.MarkOf(end);
        return Executions.Find(execution => execution.Receipt == receipt);
    }

    /// <summary>Finds the decision with which a child method has returned this result or failure.</summary>
    public MadeDecision? DecisionOf(DecisionInput end) => _decisions.GetValueOrDefault(MethodJson.MarkOf(end));

    /// <summary>A child counts as deleted with its top-level run.</summary>
    public bool WasDeleted(WorkflowId run, TimeSpan since = default) => Cluster.Evidence.Deletions.WasDeleted(run, since);

    /// <summary>True if the run has failed, and has been kept without its key.</summary>
    public bool HasReleasedKey(WorkflowId run) =>
        Cluster.Evidence.Writes.Of(run).Any(static write => write is { Kind: CellKind.Kept, Cell.Key.Subkey.A: 1 });

    /// <summary>A bug is fixed soon after a run has first met it.</summary>
    public bool IsBugFixed(WorkflowId run) => !_bugsMet.TryAdd(run, Cluster.Elapsed) && Cluster.Elapsed - _bugsMet[run] > BugLife;

    public void OnAsked(WorkflowId run, DecisionRequest request)
    {
        OnCarriedOut(request.After);
        foreach (var input in request.Inputs) OnCarriedOut(MethodJson.MarkOf(input));
        if (request.Inputs is [{ Kind: InputKind.Started } start] && MethodJson.Read(start.Json)["call"] is JsonObject call) OnChild(run, call);
        if (request.After == 0 && Find(run) is null) OnNextUseOfKey(run);
    }

    public MadeDecision OnDecided(
        WorkflowId run, DecisionRequest request, IReadOnlyList<DecisionCommand> commands, IReadOnlyList<DecisionInput> received)
    {
        var before = _decisions.GetValueOrDefault(request.After);
        _decisions.TryAdd(request.Id, new MadeDecision(run, request, before, Cluster.Elapsed) { Commands = commands, Received = received });
        if (commands.Any(static command => command.IsPoll)) Find(run)?.OnPoll?.Invoke();
        return _decisions[request.Id];
    }

    public StepExecution OnStep(SimAttempt attempt, ulong receipt)
    {
        var execution = new StepExecution(attempt, MethodJson.Read(attempt.Assignment.Dispatch.Arguments), receipt, Cluster.Elapsed);
        var decision = MethodJson.Hex(execution.Call["decision"]);
        OnCarriedOut(decision);
        Executions.Add(execution with { MadeBy = _decisions.GetValueOrDefault(decision) });
        return Executions[^1];
    }

    /// <summary>A client was shown this status or result.</summary>
    public void OnShown(ReadOnlyMemory<byte> json) => OnCarriedOut(MethodJson.Hex(MethodJson.Read(json)["decision"]));

    public void OnCarriedOut(ulong decision)
    {
        if (_decisions.GetValueOrDefault(decision) is not { IsCarriedOut: false } made) return;
        made.IsCarriedOut = true;
        OnCarriedOut(made.Request.After);
        CarriedOut.Add(made);
    }

    private void OnDeleting(SimNode node, WorkflowCells root)
    {
        // The ledger learns of a successor only once a disk has it, which can be as late as the deletion.
        if (root.NextRun is { Id: var next } && Find(next) is null && !Cluster.Evidence.Writes.SubmissionsOf(next).Any()) return;
        var tree = Runs.FindAll(run => run.Root.Id == root.Id);
        var isBusy = Executions.Exists(execution => execution.Attempt.Result is null && tree.Exists(run => run.Id == execution.MadeBy?.Run));
        if (isBusy || !tree.TrueForAll(run => new MethodClient(this, run).TryReadFinalState(node))) return;
        foreach (var run in tree) BeforeDeletion?.Invoke(run);
    }

    // Once a kept failure has released its key, the same submission starts a run with the next ID.
    private void OnNextUseOfKey(WorkflowId run)
    {
        if (Find(run with { Content = run.Content - 1 }) is not { } previous || !HasReleasedKey(previous.Id)) return;
        new MethodClient(this, new SubmittedRun(previous.Submit with { Id = run }) { IsAnswered = true }).Follow();
    }

    private void OnChild(WorkflowId child, JsonObject arguments)
    {
        if (Find(child) is not null || _decisions.GetValueOrDefault(MethodJson.Hex(arguments["decision"])) is not { } made) return;
        OnCarriedOut(made.Request.Id);
        if (Find(made.Run) is not { } parent || made.Calls.FirstOrDefault(one => one.HasPassed(arguments)) is not { } call) return;
        var client = new MethodClient(this, new SubmittedRun(parent.Submit) { Id = child, Parent = (parent, call), IsAnswered = true });
        client.Follow();
        parent.Root.OnChild?.Invoke(client);
    }
}
