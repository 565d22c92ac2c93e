using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Methods;

/// <summary>The run of a workflow method in which the test makes each decision and ends each step.</summary>
internal sealed class HandRun
{
    public const string Document = """{"tasks":[{"id":"main","tool":"a:method","replay":true}],"output":"$OUTPUT[main]"}""";

    private static readonly byte[][] Steps =
    [
        KernelCluster.Submission("""{"tasks":[{"id":"s","tool":"a:step"}]}""").Definition.ToArray(),
        KernelCluster.Submission("""{"tasks":[{"id":"s","tool":"a:step","compensate":{"tool":"a:undo","arguments":{"of":"$OUTPUT[s]"}}}]}""")
            .Definition.ToArray(),
        KernelCluster.Submission("""{"tasks":[{"id":"s","wait_for":{"delay":"1s"}}]}""").Definition.ToArray(),
        KernelCluster.Submission("""{"tasks":[{"id":"s","tool":"a:step","at_most_once":true}]}""").Definition.ToArray(),
        KernelCluster.Submission(Document).Definition.ToArray(),
        KernelCluster.Submission("""
            {"tasks":[{"id":"s","tool":"a:step","at_most_once":true,"retry":{"max_attempts":5},
              "placement":{"fallback":"retry","wait_ms":100}}]}
            """).Definition.ToArray(),
    ];

    private readonly List<Given> _given = [];
    private long _connections;

    public HandRun(
        int nodes = 1, string document = Document, int replicas = 3, long memoryBytes = MemoryShares.Unbounded,
        ForgettingOptions? forgetting = null, int absent = 0, string key = "k", bool raisesLevel = false)
    {
        Cluster = new KernelCluster(
            nodes, replicas: replicas, absent: absent, forgetting: forgetting,
            adjust: (_, usual) => usual with { MemoryBytes = memoryBytes })
        {
            OnAssigned = (node, assignment) => _given.Add(new Given(node, assignment)),
        };
        for (var node = 1; node <= nodes - absent; node++) Connect(node);
        Cluster.RunFor(3_000);
        if (raisesLevel)
        {
            Assert.IsType<LevelAccepted>(Cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
            Cluster.RunFor(3_000);
        }

        Id = Assert.IsType<Submitted>(Cluster.Ask(1, KernelCluster.Submission(document, key))).Id;
    }

    public KernelCluster Cluster { get; }

    public WorkflowId Id { get; }

    /// <summary>Whether the answers are those of a worker that isolates signals and abandoned calls. One of version 0.7 doesn't.</summary>
    public bool Isolates { get; set; }

    public RunStatus Status => Assert.IsType<RunStatus>(Cluster.Ask(1, new RunStatusCommand("default", Id)));

    public WorkflowView View => Assert.IsType<Shown>(Cluster.Ask(1, new GetCommand("default", Id, TimeSpan.Zero))).View;

    public static DecisionCommand Call(int step, string json = "{}", bool hasUndo = false) =>
        new(CommandKind.Call, step) { Name = "a:step", Json = Encoding.UTF8.GetBytes(json), Document = hasUndo ? 1 : 0 };

    public static DecisionCommand Wait(int step, string name = "", long deadlineMs = 0) =>
        new(CommandKind.Wait, step) { Name = name, DeadlineMs = deadlineMs };

    public static DecisionCommand Return(string json = "null") => new(CommandKind.Return) { Json = Encoding.UTF8.GetBytes(json) };

    public static DecisionCommand Continue() => new(CommandKind.Continue) { Name = "a:method", Json = "{}"u8.ToArray(), Document = 4 };

    public void Connect(int node)
    {
        HandlerOffer[] handlers = [new("a:method"), new("a:step"), new("a:undo")];
        Cluster.Say(node, ++_connections, new WorkerHello($"w{_connections}", [new("a", 16, handlers)], [], []) { IsInProcess = true });
    }

    /// <summary>Returns the next attempt of a tool, or null if none comes in that time.</summary>
    public Given? TryTake(string tool, int withinMs = 10_000)
    {
        Cluster.RunUntil(() => _given.Exists(Fits), withinMs);
        var given = _given.Find(Fits);
        _given.Remove(given!);
        return given;

        bool Fits(Given one) => one.Assignment.Dispatch.Tool == $"a:{tool}";
    }

    public Given Take(string tool) => Assert.IsType<Given>(TryTake(tool));

    /// <summary>Answers the next decision, and returns its inputs as text.</summary>
    public string Decide(params DecisionCommand[] commands) => Decide(Take("method"), commands);

    public string Decide(Given given, params DecisionCommand[] commands)
    {
        var isolates = Isolates && given.Request.MayIsolate;
        var answer = new DecisionAnswer(Steps, commands) { CompensatesAbandoned = isolates, IsolatesSignals = isolates };
        End(given, AttemptOutcomeKind.Succeeded, answer.Encode(), TaskFailure.None);
        return string.Join(", ", given.Request.Inputs.Select(
            static input => $"{input.Kind} {input.Step} {Encoding.UTF8.GetString(input.Json.Span)}{input.Code}".Trim()));
    }

    public void Succeed(Given given, string json) => End(given, AttemptOutcomeKind.Succeeded, Encoding.UTF8.GetBytes(json), TaskFailure.None);

    public void Fail(Given given, string code) => End(given, AttemptOutcomeKind.Failed, [], new TaskFailure(code, "It has failed.", false));

    public Reply Signal(string name, string json, int node = 1) =>
        Cluster.Ask(node, new SignalCommand("default", Id, name, $"id-{json}", Encoding.UTF8.GetBytes(json)));

    private void End(Given given, AttemptOutcomeKind kind, byte[] output, TaskFailure failure)
    {
        Cluster.Say(given.Node, given.Assignment.Connection, new ResultInput(given.Assignment.Token, kind, output, failure));
        Cluster.RunFor(30);
    }

    internal sealed record Given(int Node, AssignToWorker Assignment)
    {
        public DecisionRequest Request => Assignment.Dispatch.ForWorker!.Decide!;
    }
}
