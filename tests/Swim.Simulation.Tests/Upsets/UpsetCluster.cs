using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Simulation.Nodes;
using Swim.Simulation.Tests.Backups;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workers;
using Xunit;

namespace Swim.Simulation.Tests.Upsets;

public enum Upset
{
    Restart,
    Restore,
    FirstOfTwoDown,
    SecondOfTwoDown,
    FullMemory,
}

/// <summary>A cluster that seals at once, deletes after a minute, serves <c>shop:work</c> on each node, and suffers one upset.</summary>
internal sealed class UpsetCluster
{
    private readonly SealingCluster _original;
    private readonly Upset _upset;
    private readonly Dictionary<int, WorkerStream> _streams = [];
    private Simulator _simulator;
    private int _workers;
    private long _memoryBytes = 16 << 20;

    public UpsetCluster(Upset upset)
    {
        _upset = upset;
        _original = new SealingCluster(upset is Upset.FirstOfTwoDown or Upset.SecondOfTwoDown ? 2 : 1, adjust: world =>
        {
            world.Retention = SealingCluster.Keeping(60) with { Grace = TimeSpan.FromMinutes(5) };
            world.Settings = drawn => drawn with { MemoryBytes = _memoryBytes };
            if (upset == Upset.FullMemory) world.LogSizes = new();
        });
        _simulator = _original.Simulator;
        ConnectWorkers();
    }

    /// <summary>Gives the failure of an attempt with these arguments, or null for a success.</summary>
    public Func<string, TaskFailure?> Handler { get; set; } = static _ => null;

    public List<(long AtMs, string Arguments)> Attempts { get; } = [];

    public long NowMs => _simulator.TrueMs;

    public void Run(double seconds) => _simulator.RunFor(TimeSpan.FromSeconds(seconds));

    /// <summary>Suspends all nodes for that long, and lets them recover.</summary>
    public void Skip(TimeSpan time)
    {
        foreach (var node in _simulator.UpNodes) node.Pause(time);
        _simulator.Timeline.RunUntil(_simulator.Timeline.Ticks + time.Ticks);
        Run(20);
    }

    public Reply Ask(Command command)
    {
        Reply? reply = null;
        _simulator.UpNodes.First().Ask(command, answer => reply = answer);
        Assert.True(_simulator.RunUntil(() => reply is not null, TimeSpan.FromSeconds(30)));
        return reply!;
    }

    public WorkflowId Submit(string key, string json) => Assert.IsType<Submitted>(Ask(SealingCluster.Submission(key, json))).Id;

    public WorkflowState StateOf(WorkflowId id) => Assert.IsType<Shown>(Ask(SealingCluster.Get(id))).View.State;

    public void Suffer()
    {
        if (_upset == Upset.FullMemory) Fill();
        if (_upset is Upset.Restart or Upset.FullMemory) StopFor(1);
        else if (_upset == Upset.Restore) Restore();
        else _simulator.Nodes[_upset == Upset.FirstOfTwoDown ? 0 : 1].Crash(losesPower: true);
    }

    public void StopFor(double seconds)
    {
        _simulator.Nodes[0].Crash(losesPower: true);
        Run(seconds);
        _simulator.Nodes[0].Start();
        ConnectWorkers();
    }

    private void Restore()
    {
        var restored = _original.Restore(_original.BackUp());
        _simulator = restored.Simulator;
        ConnectWorkers();
        restored.Resume();
    }

    // The node is overfull after its next start, until these workflows end.
    private void Fill()
    {
        var ballast = $$$"""
            {"tasks":[{"id":"w","wait_for":{"delay":"40s"}},
                      {"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":"# {{{new string('x', 60_000)}}}"}}]}
            """;
        Assert.Contains(
            Enumerable.Range(0, 1_000).Select(static number => $"b{number}"),
            key => Ask(SealingCluster.Submission(key, ballast.Replace("#", key, StringComparison.Ordinal))) is Refused);
        _memoryBytes = 12 << 20;
    }

    private void ConnectWorkers()
    {
        Run(1);
        foreach (var node in _simulator.UpNodes) Connect(node);
        Run(1);
    }

    private void Connect(SimNode node)
    {
        var stream = new WorkerStream(_simulator.Timeline, node, TimeSpan.FromMilliseconds(1), output => OnOutput(node, output));
        _streams[node.Index] = stream;
        stream.Send(new WorkerHello($"w{_workers++}", [new ServedPool("shop", 4, [new("shop:work")])], [], []) { IsInProcess = true });
    }

    private void OnOutput(SimNode node, WorkerOutput output)
    {
        if (output is PingWorker) _streams[node.Index].Send(new WorkerHeartbeat());
        if (output is not AssignToWorker given) return;
        var arguments = Encoding.UTF8.GetString(given.Dispatch.Arguments.Span);
        Attempts.Add((NowMs, arguments));
        _streams[node.Index].Send(Handler(arguments) is { } failure
            ? new ResultInput(given.Token, AttemptOutcomeKind.Failed, default, failure)
            : new ResultInput(given.Token, AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None));
    }
}
