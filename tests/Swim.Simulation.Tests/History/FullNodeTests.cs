using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A full node empties itself: accepted work finishes, what has ended makes room, and new work is accepted again.</summary>
public sealed class FullNodeTests
{
    // Results of this size need no reserve beyond the last third, even on the smallest of these nodes.
    private static readonly string Page = new('x', 16_000);
    private static readonly byte[] Input = Encoding.UTF8.GetBytes($"\"{Page}\"");

    // It doubles when it runs, which it does after 20 seconds.
    private static readonly string Delayed =
        """{"tasks":[{"id":"a","wait_for":{"delay":"20s"}},{"id":"b","depends_on":["a"],"tool":"builtin:echo","arguments":{"value":"$RUN.id $INPUT"}}]}""";

    private MemoryShares _shares = new(16 << 20);
    private long _mostBytes;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_backlog_drains_although_its_ended_workflows_never_take_a_quarter(int nodes)
    {
        Assert.True(Drains(nodes, restartMib: null));
        Assert.InRange(_mostBytes, _shares.RefusesAt, _shares.ThresholdOf(MemoryPressure.Critical));
    }

    [Theory]
    [InlineData(1, 12)]
    [InlineData(1, 9)]
    [InlineData(3, 12)]
    [Trait("Speed", "Long")]
    public void A_backlog_that_alone_fills_the_node_drains_without_a_failure(int nodes, int restartMib) =>
        Assert.True(Drains(nodes, restartMib));

    [Fact]
    [Trait("Speed", "Long")]
    public void Loops_that_do_not_fit_together_finish_one_after_the_other()
    {
        var cluster = Start(1, mib: 32);
        var halves = $$$"""
            {"tasks":[{{{LoopTask("a", 150)}}},{"id":"pause","depends_on":["a"],"wait_for":{"delay":"60s"}},{{{LoopTask("b", 150, "\"pause\"")}}}]}
            """;

        var loops = Enumerable.Range(0, 7).Select(number => Submit(cluster, $"k{number}", halves)).ToList();

        Assert.True(AllSucceed(cluster, loops));
        Assert.InRange(_mostBytes, _shares.WaitsAt, _shares.ThresholdOf(MemoryPressure.Critical));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_older_workflow_without_a_worker_holds_up_nobody()
    {
        var cluster = Start(1);
        for (var number = 0; number < 20; number++) Submit(cluster, $"old{number}", Delayed.Replace("builtin:echo", "handler:none", StringComparison.Ordinal));
        var backlog = Fill(cluster);

        Restart(cluster, mib: 12);

        Assert.True(AllSucceed(cluster, backlog));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Jobs_begin_although_those_before_them_have_grown_and_wait_for_an_event()
    {
        // A node near a threshold is full whenever a few jobs wake, and has room whenever they rest.
        Assert.True(Drains(14));
        Assert.True(Drains(13));

        bool Drains(int mib)
        {
            const string Echo = """{"id":"a","concurrency":"line","tool":"builtin:echo","arguments":{"value":"$RUN.id $INPUT"}}""";
            const string Wait = """{"id":"b","depends_on":["a"],"wait_for":{"event":"go"}}""";
            const string Job = """{"tasks":[{"id":"a","concurrency":"line","tool":"builtin:echo","arguments":{"value":1}}]}""";

            // It keeps all others from beginning, until the restart ends it.
            const string Blocker = """
                {"tasks":[{"id":"a","concurrency":"line","at_most_once":true,"tool":"builtin:delay","arguments":{"ms":25000,"value":1}}]}
                """;
            var cluster = Start(1);
            Submit(cluster, "blocker", Blocker);
            for (var number = 0; number < 20; number++) Submit(cluster, $"old{number}", $$"""{"tasks":[{{Echo}},{{Wait}}]}""");
            var backlog = Fill(cluster, Job);
            Restart(cluster, mib);
            return Watch(cluster, () => backlog.TrueForAll(id => !IsOpen(cluster, id)), 300);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_node_that_is_to_write_no_history_files_writes_none_and_fails_nothing()
    {
        var cluster = Start(1, beginBytes: 1 << 30);
        var backlog = Fill(cluster);

        cluster.Run(60);

        Assert.Empty(cluster.FilesOf());
        Assert.Equal([WorkflowState.Running, WorkflowState.Succeeded], backlog.Select(id => StateOf(cluster, id)).Distinct().Order());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Large_workflows_are_read_one_after_the_other_and_copied_within_the_memory()
    {
        var cluster = Start(3, joining: 1, mib: 32);
        var loops = new List<WorkflowId>();
        for (var number = 0; number < 8; number++)
        {
            loops.Add(Submit(cluster, $"k{number}", Loop(330)));
            Assert.True(AllSucceed(cluster, loops[^1..]));
            cluster.Run(5);
        }

        var replies = new List<Reply>();
        foreach (var id in loops.Concat(loops)) Read(id);
        Assert.True(Watch(cluster, () => replies.Count == 2 * loops.Count, 30));
        cluster.Join();
        Assert.True(Watch(cluster, () => cluster[2].History.Workflows == cluster[0].History.Workflows && cluster[2].InitialSyncCount == 0, 120));

        Assert.All(replies, static reply => Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(reply).View.State));
        Assert.InRange(_mostBytes, _shares.RefusesAt, _shares.ThresholdOf(MemoryPressure.Severe));

        // A client tries again after these.
        void Read(WorkflowId id) => cluster.Nodes[0].Ask(Get(id), reply =>
        {
            if (reply is Refused { Reason: RefusalReason.Unavailable }) Read(id);
            else replies.Add(reply);
        });
    }

    [Fact]
    public void A_workflow_that_has_no_room_is_refused_as_busy_and_is_not_taken_for_damaged()
    {
        var cluster = Start(1, beginBytes: 1, mib: 32);
        var id = Submit(cluster, "k", Loop(200));
        Assert.True(cluster.RunUntil(() => cluster[0].History.Workflows == 2));
        cluster.Run(5);

        Restart(cluster, mib: 4);
        Assert.Equal("BUSY", Assert.IsType<Refused>(cluster.Ask(Get(id))).Code);

        Assert.Equal(0, cluster[0].History.DamagedFiles);
        Restart(cluster, mib: 32);
        Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, id));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Copying_pauses_while_the_disk_is_nearly_full()
    {
        const int Jobs = 400;
        var cluster = new SealingCluster(3, joining: 1, static world => world.Archiving = AtOnce with { BatchBytes = 1 << 20 });
        cluster.Seal(Enumerable.Range(0, Jobs).Select(static number => $"k{number}"), Succeeds.Replace("1", $"\"{Page}{Page}\"", StringComparison.Ordinal));
        cluster.Join();
        cluster[2].OnDiskShort(true);
        cluster.Run(40);
        var copied = Copied();
        cluster[2].OnDiskShort(false);
        Assert.True(cluster.RunUntil(() => Copied() == Jobs));
        Assert.True(copied < Jobs / 2);

        long Copied() => cluster[2].History.Workflows + cluster[2].WorkflowCount;
    }

    private static string Loop(int elements) => $$"""{"tasks":[{{LoopTask("a", elements)}}]}""";

    private static string LoopTask(string id, int elements, string after = "") => $$$"""
        {"id":"{{{id}}}","depends_on":[{{{after}}}],"foreach":"${{ range({{{elements}}}) }}","max_concurrency":2,
         "tool":"builtin:delay","arguments":{"ms":20,"value":"$INDEX $INPUT"}}
        """;

    private static SubmitCommand WithInput(string key, string json)
    {
        var definition = Submission(key, json).Definition;
        return new SubmitCommand(WorkflowId.FromKey("default", key, definition.Span, Input), "default", key, definition, Input, AckLevel.K);
    }

    private static WorkflowId Submit(SealingCluster cluster, string key, string json)
    {
        var reply = cluster.Ask(WithInput(key, json));
        Assert.Null(reply as Refused);
        return ((Submitted)reply).Id;
    }

    private static WorkflowState StateOf(SealingCluster cluster, WorkflowId id) => Assert.IsType<Shown>(cluster.Ask(Get(id))).View.State;

    private static List<WorkflowId> Fill(SealingCluster cluster, string? json = null)
    {
        var replies = new List<Reply>();
        for (var number = 0; number < 1_000 && !replies.Exists(static reply => reply is Refused); number++)
        {
            cluster.Nodes[0].Ask(WithInput($"k{number}", json ?? Delayed), replies.Add);
            cluster.Run(0.005);
        }

        cluster.Run(2);
        Assert.Contains(replies, static reply => reply is Refused);
        return [.. replies.OfType<Submitted>().Select(static submitted => submitted.Id)];
    }

    private SealingCluster Start(int nodes, int joining = 0, long? beginBytes = null, int mib = 16)
    {
        _shares = new(mib << 20);
        return new(nodes, joining, world =>
        {
            world.Archiving = new SealingOptions { BeginBytes = beginBytes };
            world.Settings = drawn => drawn with { MemoryBytes = _shares.Bytes };
            world.LogSizes = new();
        });
    }

    private void Restart(SealingCluster cluster, int mib)
    {
        _shares = new(mib << 20);
        for (var node = 0; node < cluster.Nodes.Count; node++) cluster.Restart(node);
    }

    private bool Drains(int nodes, int? restartMib)
    {
        var cluster = Start(nodes);
        var backlog = Fill(cluster);
        if (restartMib is { } mib) Restart(cluster, mib);
        if (!AllSucceed(cluster, backlog)) return false;
        Assert.True(cluster.RunUntil(() => cluster[0].HeldBytes < _shares.ThresholdOf(MemoryPressure.High)));
        cluster.Run(3);
        Assert.IsType<Submitted>(cluster.Ask(Submission("next")));
        return true;
    }

    // False where they stall. None may fail.
    private bool AllSucceed(SealingCluster cluster, List<WorkflowId> ids)
    {
        if (!Watch(cluster, () => ids.TrueForAll(id => !IsOpen(cluster, id)), 180)) return false;
        foreach (var view in ids.Select(id => Assert.IsType<Shown>(cluster.Ask(Get(id))).View))
        {
            Assert.Empty(view.Tasks.Select(static task => task.Failure).OfType<TaskFailure>());
            Assert.Equal(WorkflowState.Succeeded, view.State);
        }

        return true;
    }

    private static bool IsOpen(SealingCluster cluster, WorkflowId id) => cluster.OwnBucket(id).Find(id) is { IsOpen: true };

    private bool Watch(SealingCluster cluster, Func<bool> holds, int seconds)
    {
        for (var step = 0; step < seconds * 50; step++)
        {
            if (step % 50 == 0 && holds()) return true;
            cluster.Run(0.02);
            _mostBytes = Math.Max(_mostBytes, cluster.Simulator.UpNodes.Max(static node => node.Replica!.HeldBytes));
        }

        return false;
    }
}
