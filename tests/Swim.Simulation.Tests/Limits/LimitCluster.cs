using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Limits;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;
using Xunit;

namespace Swim.Simulation.Tests.Limits;

/// <summary>A healthy simulated cluster that runs the jobs of <see cref="LimitedPool"/>.</summary>
internal sealed class LimitCluster
{
    private readonly Prng _places;
    private int _jobs;

    public LimitCluster(int nodes, ulong seed = 1)
    {
        Simulator = new Simulator(seed, nodes) { LookEvery = TimeSpan.FromMilliseconds(100) };
        Pool = new LimitedPool(Simulator);
        _places = Simulator.Draw("places");
        foreach (var node in Simulator.Nodes) node.Start();

        // The nodes of a new cluster grant no permits for one lease.
        Run(nodes == 1 ? 3 : 18);
    }

    public Simulator Simulator { get; }

    public LimitedPool Pool { get; }

    public TimeSpan Now => Simulator.Elapsed;

    public static HandlerLimits Enforced { get; } = new(LimitedPool.Send) { IsEnforced = true };

    public static Limit Key(string name, int max = 1) => new(name, max, TimeSpan.Zero, OnLimit.Queue);

    public static Limit Rate(string name, int max, int seconds) => new(name, max, TimeSpan.FromSeconds(seconds), OnLimit.Queue);

    /// <summary>Starts a worker that declares these limits for <see cref="LimitedPool.Send"/>, and waits until all nodes know it.</summary>
    public LimitedWorker Connect(HandlerLimits? limits, int slots, int node = 0)
    {
        var worker = Pool.AddWorker(tool => tool == LimitedPool.Send ? limits : null, slots, Simulator.Nodes[node]);
        Assert.True(RunUntil(() => worker.ConnectedAt is not null, 5));
        Simulator.RunFor(LimitCounter.SpreadTime);
        return worker;
    }

    public LimitedJob Job(int ms, string tenant = "a", string tool = LimitedPool.Send) => new($"job {_jobs++}", tool, tenant, ms);

    /// <summary>Submits a job that the given node plans, or a random node.</summary>
    public LimitedJob Submit(LimitedJob job, int? planner = null)
    {
        var node = Simulator.Nodes[planner ?? _places.Next(Simulator.Nodes.Count)];
        var document = Pool.Register(job);
        var id = WorkflowId.FromRandom(WorkflowId.PlaceOf(Caller.Namespace, LocalKeys.Draw(node, _places)), document, []);
        var submit = new SubmitCommand(id, Caller.Namespace, "", document, default, AckLevel.K);
        node.Ask(submit, static reply => Assert.IsType<Submitted>(reply));
        return job;
    }

    public void SubmitMany(int count, Func<LimitedJob> job, int? planner = null)
    {
        for (var left = count; left > 0; left--) Submit(job(), planner);
    }

    /// <summary>Pauses, throttles or resumes a pool or handler.</summary>
    public void Set(PoolPause pause) => Simulator.Nodes[0].Ask(
        new PoolPausesCommand(Caller.Namespace, pause), static reply => Assert.IsType<PoolPausesShown>(reply));

    public void After(double seconds, Action act) => Simulator.Post(EventKind.Client, -1, TimeSpan.FromSeconds(seconds), act);

    public bool HasStarted(LimitedJob job) => Pool.Starts.Any(start => start.Job.Name == job.Name);

    public int StartsSince(TimeSpan time) => Pool.Starts.Count(start => start.At >= time);

    public void Run(double seconds) => Simulator.RunFor(TimeSpan.FromSeconds(seconds));

    public bool RunUntil(Func<bool> holds, double seconds) => Simulator.RunUntil(holds, TimeSpan.FromSeconds(seconds));
}
