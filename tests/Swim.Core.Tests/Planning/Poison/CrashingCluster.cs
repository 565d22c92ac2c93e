using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning.Poison;

/// <summary>Where the jobs of a <see cref="CrashingCluster"/> run.</summary>
public enum Host
{
    /// <summary>In the nodes, as built-in tools.</summary>
    Node,

    /// <summary>In the nodes, as handlers.</summary>
    Application,

    /// <summary>In one worker process at the first node, which has a new ID after each crash.</summary>
    Worker,
}

/// <summary>Nodes whose jobs run until they are finished or end their process. A supervisor starts each process again.</summary>
internal sealed class CrashingCluster
{
    private const int StepMs = 100;
    private const int RestartMs = 2_000;

    private readonly Host _host;
    private readonly Dictionary<WorkflowId, int?> _killsAfterMs = [];
    private readonly List<Run> _runs = [];
    private readonly Dictionary<int, long> _downUntilMs = [];
    private readonly Dictionary<int, long> _connections = [];
    private WorkflowId _starting;
    private long _lastConnection;

    public CrashingCluster(int nodes, Host host, bool decidesAlone = false)
    {
        _host = host;
        Cluster = new KernelCluster(nodes, adjust: decidesAlone ? KernelCluster.DecidingAlone : null)
        {
            Tool = RunTool,
            OnStart = task => _starting = task.Attempt.Workflow,
        };
        Cluster.OnAssigned = (node, given) => _runs.Add(new Run(given.Dispatch.Attempt.Workflow, node, Cluster.NowMs));
        for (var node = 1; node <= nodes; node++) Connect(node);
        Pass(15_000);
    }

    public KernelCluster Cluster { get; }

    public int Crashes { get; private set; }

    /// <summary>Submits a job that runs for longer than any test, unless it ends its process after so many ms.</summary>
    public WorkflowId Submit(int? killsAfterMs = null, string fields = "")
    {
        var tool = _host == Host.Node ? "\"builtin:delay\",\"arguments\":{\"ms\":1}" : "\"a:b\"";
        var document = $$"""{"tasks":[{"id":"job","timeout_ms":86400000,"tool":{{tool}}{{fields}}}]}""";
        var submit = KernelCluster.Submission(document, $"job-{_killsAfterMs.Count}");
        _killsAfterMs[submit.Id] = killsAfterMs;
        Assert.IsType<Submitted>(Cluster.Ask(1, submit));
        return submit.Id;
    }

    /// <summary>True while a process runs the job.</summary>
    public bool Runs(WorkflowId job) => _runs.Exists(run => run.Job == job);

    public TaskView Show(WorkflowId job)
    {
        Until(() => _downUntilMs.Count == 0);
        return Assert.IsType<Shown>(Cluster.Ask(1, new GetCommand("default", job, TimeSpan.Zero))).View.Tasks[0];
    }

    /// <summary>The code with which the job fails.</summary>
    public string FailureOf(WorkflowId job)
    {
        TaskMoved? Failure() => Cluster.Notices.OfType<TaskMoved>().LastOrDefault(moved => moved.Workflow == job && moved.State == TaskState.Failed);
        Until(() => Failure() is not null);
        return Failure()!.ErrorCode;
    }

    /// <summary>Ends the process in which the job runs.</summary>
    public void CrashUnder(WorkflowId job)
    {
        Until(() => Runs(job));
        Pass(1_000);
        Crash(_runs.Find(run => run.Job == job)!.Node);
    }

    public void Pass(int ms)
    {
        var endMs = Cluster.NowMs + ms;
        Until(() => Cluster.NowMs >= endMs);
    }

    public void Until(Func<bool> done)
    {
        for (var endMs = Cluster.NowMs + (3 * 3_600_000); !done(); Step()) Assert.True(Cluster.NowMs < endMs, "It takes too long.");
    }

    private ToolOutcome? RunTool(int node, JsonObject arguments)
    {
        _runs.Add(new Run(_starting, node, Cluster.NowMs));
        return BuiltinTools.Run("builtin:delay", arguments) with { Delay = TimeSpan.FromDays(1) };
    }

    private void Step()
    {
        Cluster.RunFor(StepMs);
        if (_runs.Find(run => Cluster.NowMs - run.SinceMs >= _killsAfterMs[run.Job]) is { } killer) Crash(killer.Node);
        foreach (var node in _downUntilMs.Keys.Where(node => Cluster.NowMs >= _downUntilMs[node]).ToList())
        {
            _downUntilMs.Remove(node);
            if (_host != Host.Worker) Cluster.Reboot(node);
            Connect(node);
        }
    }

    private void Crash(int node)
    {
        Crashes++;
        _runs.RemoveAll(run => run.Node == node);
        _downUntilMs[node] = Cluster.NowMs + RestartMs;
        if (_host == Host.Worker) Cluster.Say(node, _connections[node], new WorkerGone());
        else Cluster.Kill(node);
    }

    private void Connect(int node)
    {
        if (_host == Host.Node || (_host == Host.Worker && node > 1)) return;
        var pool = new ServedPool("a", 200, [new HandlerOffer("a:b", 1, TimeSpan.FromDays(1), default)]);
        _connections[node] = ++_lastConnection;
        Cluster.Say(node, _lastConnection, new WorkerHello($"w{_lastConnection}", [pool], [], []) { IsInProcess = _host == Host.Application });
    }

    private sealed record Run(WorkflowId Job, int Node, long SinceMs);
}
