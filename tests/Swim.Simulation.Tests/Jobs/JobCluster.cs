using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>A calm simulated cluster that seals what has ended, with short ways to make the calls of an application.</summary>
internal sealed class JobCluster(int nodes = 1, Action<SimWorld>? adjust = null)
{
    public const string Key = "k";
    public const string Quick = """{"name":"job","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    public const string Slow = """{"name":"job","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":5000}}]}""";

    public const string Delayed = """
        {"name":"job","tasks":[{"id":"w","wait_for":{"delay":"1h"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
        """;

    /// <summary>Each attempt times out after a second, and the next follows ten minutes later.</summary>
    public const string Retrying = """
        {"name":"job","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":5000},"timeout_ms":1000,
         "retry":{"max_attempts":3,"backoff_ms":600000,"max_backoff_ms":600000}}]}
        """;

    private ulong _calls;

    public SealingCluster Nodes { get; } = new(nodes, adjust: adjust);

    public static SubmitCommand Submission(string json, SubmissionOptions terms, string key = Key)
    {
        var plain = SealingCluster.Submission(key, json);
        return plain with { Id = terms.AdjustId(plain.Id), Options = terms };
    }

    /// <summary>Draws a call ID by a clock that is so many seconds ahead. Each is later than the one before.</summary>
    public CallId Draw(double aheadSeconds = 0) =>
        new(((Nodes.Simulator.TrueMs + (long)(aheadSeconds * 1_000)) * CallId.UsPerMs) + (long)++_calls, _calls);

    /// <summary>Makes a call as the row of an outbox does, which keeps its ID.</summary>
    public Submitted Enqueue(KeyPolicy policy, string json = Quick, CallId? call = null, int node = 0) =>
        Assert.IsType<Submitted>(Nodes.Ask(Submission(json, new SubmissionOptions { Policy = policy, Call = call ?? Draw() }), node));

    public WorkflowId Submit(string key, string json, SubmissionOptions? terms = null) =>
        Assert.IsType<Submitted>(Nodes.Ask(terms is null ? SealingCluster.Submission(key, json) : Submission(json, terms, key))).Id;

    public Operated Cancel(CallId? call = null, int node = 0) =>
        Assert.IsType<Operated>(Nodes.Ask(new CancelKeyCommand("default", Key, call ?? Draw()), node));

    /// <summary>Makes a direct call, which takes another ID if it is told to.</summary>
    public Reply AskInOrder(CallId first, Func<CallId, bool, Command> make) =>
        Nodes.Ask(make(first, true)) is var reply && reply is Refused { Code: JobKeyServer.OutOfOrder, Call: { } told }
            ? Nodes.Ask(make(told, false))
            : reply;

    public WorkflowView View(WorkflowId id, int node = 0) => Assert.IsType<Shown>(Nodes.Ask(SealingCluster.Get(id), node)).View;

    public WorkflowState StateOf(WorkflowId id, int node = 0) => View(id, node).State;

    public bool Move(WorkflowId id, long atMs = 0, string? request = null) =>
        Assert.IsType<Operated>(Nodes.Ask(new RescheduleCommand("default", id, atMs) { RequestId = request ?? $"{++_calls}" })).Count > 0;

    public string Explain(WorkflowId id) => Assert.IsType<Explained>(Nodes.Ask(new ExplainCommand("default", id, ""))).Tasks[0].Text;

    public void Run(double seconds) => Nodes.Run(seconds);

    /// <summary>Cuts the first node off until the others have noticed, and returns what heals that.</summary>
    public Action Split()
    {
        int[] others = [.. Enumerable.Range(1, nodes - 1)];
        Nodes.Simulator.Inflict(new Faults.CutFault([0], others));
        Nodes.Simulator.Inflict(new Faults.CutFault(others, [0]));
        Run(25);
        return () =>
        {
            Nodes.Simulator.Heal();
            Run(25);
        };
    }
}
