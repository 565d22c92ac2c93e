using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Methods;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Swim.Simulation.Pods;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>A calm simulated cluster with workers for workflow methods, watched by their checkers.</summary>
internal sealed class MethodCluster
{
    /// <summary>Within so many seconds, the members notice a crash or a cut, and go on if they may.</summary>
    public const int NoticeSeconds = 30;

    /// <summary>The name of the promise that <see cref="AssertWait"/> checks.</summary>
    private const string Waits = "RunsWaitWithoutQuorum";

    private const int Orders = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly IReadOnlyList<IChecker> _checkers;
    private int _keys;

    /// <summary>Starts the members. The spares are machines that join later, or the successors of pods.</summary>
    public MethodCluster(int members, int spares = 0, bool arePods = false, Action<SimWorld>? adjust = null)
    {
        Simulator = new Simulator(1, members + spares);
        Simulator.World.HasLongTurns = true;
        adjust?.Invoke(Simulator.World);
        if (arePods) Simulator.Deployment = new Deployment(Simulator, spares);
        foreach (var node in Simulator.Nodes.Where(_ => !arePods))
        {
            node.UseSeeds(Enumerable.Range(0, node.Index));
            node.IsAbsent = node.Index >= members;
        }

        foreach (var node in Simulator.Service) node.Start();
        Ledger = new MethodLedger(Simulator, members) { HasOperator = false };
        _checkers = [.. Promises.OfMethods(Ledger), new AllChildrenEndChecker()];
        Simulator.Watchers.AddRange(_checkers.OfType<IWatcher>());
        Run(5);
    }

    public Simulator Simulator { get; }

    public MethodLedger Ledger { get; }

    /// <summary>The clients of the child methods that have begun.</summary>
    public List<MethodClient> Children { get; } = [];

    /// <summary>Counts the different idempotency keys with which a tool has begun.</summary>
    public int CountOf(string tool) => Ledger.Executions.Where(one => one.Tool == tool).DistinctBy(static one => one.Key).Count();

    public Reply AnswerTo(SentAct act)
    {
        Await(() => act.Answer is not null);
        return act.Answer!;
    }

    public MethodClient Submit(params Statement[] program)
    {
        var key = $"order-{_keys++}";
        return Submit(MethodDocuments.Submission(key, key, program, MethodDocuments.OfRun()));
    }

    public MethodClient Submit(SubmitCommand submit)
    {
        var client = new MethodClient(Ledger, new SubmittedRun(submit));
        client.Run.OnChild = Children.Add;
        client.Submit();
        return client;
    }

    /// <summary>Submits runs with different planners, and returns once each has charged and awaits the first of its approvals.</summary>
    public List<MethodClient> BeginOrders(int approvals = 1)
    {
        Statement[] round = [Statement.AwaitApproval, Statement.Charge];
        Statement[] program = [Statement.Charge, .. Enumerable.Repeat(round, approvals).SelectMany(static one => one), Statement.Ship];
        var orders = Enumerable.Range(0, Orders).Select(_ => Submit(program)).ToList();
        Await(() => orders.TrueForAll(order => HasTaken(order, 0)));
        return orders;
    }

    /// <summary>Approves each order once, and expects it to charge again.</summary>
    public void AssertGoOn(List<MethodClient> orders)
    {
        orders.ForEach(static order => order.Signal());
        AwaitApprovals(orders);
    }

    public void AwaitApprovals(List<MethodClient> orders) => Await(() => orders.TrueForAll(order => HasTaken(order, order.Run.Events.Count)));

    /// <summary>Approves each order once, and expects no acknowledgement and no step.</summary>
    public void AssertWait(List<MethodClient> orders)
    {
        var executions = Ledger.Executions.Count;
        var approvals = orders.ConvertAll(static order => order.Signal());
        Run(NoticeSeconds);
        Assert.True(approvals.TrueForAll(static sent => sent.Acknowledged is null), $"{Waits}: an event was acknowledged");
        Assert.Equal(executions, Ledger.Executions.Count);
    }

    public void AssertEnds(WorkflowState state = WorkflowState.Succeeded)
    {
        AssertPromises();
        Assert.All(Ledger.Runs.Where(static run => run.Parent is null), run => Assert.Equal(state, run.View?.State));
    }

    /// <summary>Ends all faults, and expects every run to end with all promises kept.</summary>
    public void AssertPromises(bool hasLostQuorum = false)
    {
        Simulator.Heal();
        Simulator.RunUntil(() => !Broken().Any() || _checkers.Any(static one => one is MethodChecker { IsEventual: false }), Patience);
        Assert.True(!Broken().Any(), string.Join('\n', Broken()));
        Assert.Equal(hasLostQuorum ? [Excuse.QuorumLost.Name] : [], Simulator.Excuses.ByName.Keys);
    }

    public void Inflict(Fault fault) => Simulator.Inflict(fault);

    /// <summary>Returns the home owners of a run, its planner first.</summary>
    public int[] OwnersOf(MethodClient order) => [.. Simulator.Owners.Of(order.Run.Id).Select(static node => node.Index)];

    /// <summary>Kills the workers of the other nodes for so many seconds.</summary>
    public void KeepWorkerOf(int node, int seconds)
    {
        foreach (var worker in Simulator.MethodWorkers.Where(worker => worker.Node.Index != node)) worker.Crash(TimeSpan.FromSeconds(seconds));
        Run(2);
    }

    /// <summary>Acts once, when a node is about to write such a cell.</summary>
    public void OnNextWrite(Predicate<Cell> matches, Action act) => Simulator.World.Observers.Add(new WriteTrigger(matches, act));

    /// <summary>From now on, each message between nodes is replaced by what this returns.</summary>
    public void Intercept(Func<PeerMessage, PeerMessage> replace) => Simulator.World.RewriteMessage = (_, message) =>
        message is PeerBatch batch ? batch with { Messages = [.. batch.Messages.Select(replace)] } : replace(message);

    public void Crash(int node) => Inflict(new CrashFault(node, LosesPower: true));

    /// <summary>Stops a node in order, until it is restarted.</summary>
    public void Stop(int node)
    {
        Inflict(new DeployFault(node, TimeSpan.FromSeconds(1)) { Down = TimeSpan.FromDays(1) });
        Await(() => !Simulator.Nodes[node].IsUp);
    }

    public void Split(int[] one, int[] other)
    {
        Inflict(new CutFault(one, other));
        Inflict(new CutFault(other, one));
    }

    /// <summary>From now on, clients reach only these nodes.</summary>
    public void ServeFrom(params int[] nodes) => Simulator.Service = [.. nodes.Select(node => Simulator.Nodes[node])];

    public Reply Ask(Command command, int node)
    {
        Reply? reply = null;
        Simulator.Nodes[node].Ask(command, answer => reply = answer);
        Await(() => reply is not null);
        return reply!;
    }

    public void Run(double seconds) => Simulator.RunFor(TimeSpan.FromSeconds(seconds));

    public void Await(Func<bool> condition) => Assert.True(Simulator.RunUntil(condition, Patience), string.Join('\n', Broken()));

    private bool HasTaken(MethodClient order, int approvals) =>
        Ledger.HeadOf(order.Run)?.Chain
            .Count(static made => made.Commands is [.., { Kind: CommandKind.Wait or CommandKind.Return }]) > approvals;

    private IEnumerable<string> Broken() =>
        from checker in _checkers
        let wrong = checker.FindViolation(Simulator)
        where wrong is not null
        select $"{checker.Name}: {wrong}";

    private sealed class WriteTrigger(Predicate<Cell> matches, Action act) : IObserver
    {
        private bool _hasFired;

        public void OnWriting(int node, Cell cell, Now now)
        {
            if (_hasFired || !matches(cell)) return;
            _hasFired = true;
            act();
        }
    }
}
