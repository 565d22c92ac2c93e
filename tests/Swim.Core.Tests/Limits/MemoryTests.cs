using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Limits;

[Trait("Speed", "Slow")]
public sealed class MemoryTests
{
    private const long Mib = 1 << 20;
    private const string Small = "{tasks:[{id:a, echo(1)}]}";

    private static readonly string Page = $"`{new string('x', 500_000)}`";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_workflow_fails_at_a_quarter_of_its_smallest_owner_and_cleans_up(int smallest)
    {
        var nodes = Cluster(node => node == smallest ? 64 * Mib : 4_096 * Mib);
        var id = Submit(nodes, "big",
            "{tasks:[{id:a, foreach:`${{ range(200) }}`, max_concurrency:2, echo(`$INDEX $INPUT`)}], finally:[{id:f, echo(1)}]}", Page);

        var end = End(nodes, id);

        Assert.Equal(WorkflowState.Failed, end.State);
        Assert.Contains("NOT_ENOUGH_MEMORY", end.Tasks[0].Failure!.Message, StringComparison.Ordinal);
        Assert.Contains($"over 16 MiB, a quarter of the memory of n{smallest}", end.Tasks[0].Failure!.Message, StringComparison.Ordinal);
        Assert.Equal(TaskState.Succeeded, end.Tasks[1].State);
        Assert.InRange(Held(nodes, smallest), 12 * Mib, 18 * Mib);
        Assert.InRange(nodes.Started, 20, 40);
        Assert.Equal(WorkflowState.Succeeded, End(nodes, Submit(nodes, "next", Small)).State);
    }

    [Fact]
    public void A_node_that_is_short_of_space_before_it_has_joined_reports_nothing_yet()
    {
        var node = new ReplicaCore(new ReplicaSettings(new NodeId(1), 7), new Prng(1));

        node.OnDiskShort(true);

        Assert.Equal((null, null, false), (node.OverloadReason, node.DegradedReason, node.CanRaiseLevel));
    }

    [Fact]
    public void A_node_that_rejects_new_work_names_the_owner_that_is_short_of_disk_space()
    {
        var nodes = new KernelCluster(2);
        var (writer, owner) = (nodes.Replicas[new NodeId(1)], nodes.Replicas[new NodeId(2)]);
        for (var job = 0; job < 20; job++) End(nodes, Submit(nodes, $"k{job}", Small));
        Assert.Null(writer.OverloadReason);

        owner.OnDiskShort(true);
        nodes.RunFor(2_000);
        var rejection = Assert.IsType<Refused>(nodes.Ask(1, Command("next", Small, "")));
        Assert.All([writer, owner], node => Assert.Equal($"New work is rejected. {rejection.Message}", node.OverloadReason));

        owner.OnDiskShort(false);
        nodes.RunFor(7_000);
        Assert.All([writer, owner], static node => Assert.Null(node.OverloadReason));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_full_owner_of_two_has_new_work_rejected_until_something_is_deleted()
    {
        var nodes = new KernelCluster(2, adjust: static (node, usual) => usual with { MemoryBytes = node == 2 ? 64 * Mib : 4_096 * Mib });
        var stored = Fill(nodes, out var refusal);

        Assert.Equal((RefusalReason.ResourceExhausted, "MEMORY_FULL"), (refusal.Reason, refusal.Code));
        Assert.Contains("of the 64 MiB of memory of n2. Ended ones stay for the retention of 7d",
            refusal.Message, StringComparison.Ordinal);
        Assert.InRange(Held(nodes, 2), 32 * Mib, 35 * Mib);
        nodes.RunFor(2_000);
        Assert.Single(nodes.Notices.OfType<MemoryFull>(), static notice => notice.IsFull);
        Assert.Equal(WorkflowState.Succeeded, End(nodes, stored[0]).State);
        Assert.All(nodes.Replicas.Values, static node => Assert.Contains("memory of n2", node.OverloadReason, StringComparison.Ordinal));

        foreach (var id in stored.Take(10)) Assert.IsType<Operated>(nodes.Ask(1, new DeleteCommand("default", id)));
        nodes.RunFor(2_000);

        Assert.Equal(WorkflowState.Succeeded, End(nodes, Submit(nodes, "next", Small)).State);
        Assert.False(nodes.Notices.OfType<MemoryFull>().Last().IsFull);
        Assert.All(nodes.Replicas.Values, static node => Assert.Null(node.OverloadReason));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_node_that_starts_with_too_much_fails_nothing_and_goes_on_once_there_is_room()
    {
        var nodes = new KernelCluster(1, adjust: static (_, usual) => usual with { MemoryBytes = 100 * Mib });
        var waiting = Submit(nodes, "waits", "{tasks:[{id:a, wait_for:{event:go}}, {id:b, depends_on:[a], echo(1)}]}");
        var stored = Fill(nodes, out _);
        nodes.Kill(1);
        nodes.Adjust = static (_, usual) => usual with { MemoryBytes = 80 * Mib };
        nodes.Restart(1);

        Assert.IsType<Submitted>(nodes.Ask(1, new SignalCommand("default", waiting, "go", "1", "1"u8.ToArray())));
        nodes.RunFor(20_000);
        var explained = Assert.IsType<Explained>(nodes.Ask(1, new ExplainCommand("default", waiting, "b")));
        Assert.StartsWith("Ready; waits for memory.", explained.Tasks[0].Text, StringComparison.Ordinal);

        foreach (var id in stored.Take(10)) nodes.Ask(1, new DeleteCommand("default", id));
        Assert.Equal(WorkflowState.Succeeded, End(nodes, waiting).State);
    }

    [Theory]
    [InlineData("any")]
    [InlineData("majority")]
    [Trait("Speed", "Long")]
    public void Tasks_with_large_arguments_take_turns_and_small_ones_pass_them(string consistency)
    {
        const string Slow = "tool:`builtin:delay`, arguments:{ms:1000, value:`$INDEX $INPUT`}";
        var nodes = Cluster(static _ => 512 * Mib);
        var document = $"{{consistency:{consistency}, tasks:[{{id:a, foreach:`${{{{ range(40) }}}}`, {Slow}}}]}}";
        var large = Submit(nodes, "large", document, $"`{new string('x', (int)Mib)}`");
        nodes.RunFor(500);
        Assert.InRange(nodes.Started, 16, 20);

        var began = nodes.NowMs;
        Assert.Equal(WorkflowState.Succeeded, End(nodes, Submit(nodes, "small", Small)).State);
        Assert.InRange(nodes.NowMs - began, 0, 400);
        Assert.Equal(WorkflowState.Succeeded, End(nodes, large).State);
        // Those that wait for votes are not counted yet, so with a majority two turns may do.
        Assert.InRange(nodes.NowMs - began, 1_400, 4_000);
    }

    [Theory]
    [InlineData(256, 1_000, 170)]
    [InlineData(256, Mib, 96)]
    [InlineData(128, Mib, 42)]
    [InlineData(1_024, 2 * Mib, 682)]
    public void A_small_node_keeps_more_room_for_large_results(int mib, long resultBytes, int failsAtMib) =>
        Assert.Equal(failsAtMib, new MemoryShares(mib * Mib).FailsAt(resultBytes) / Mib);

    [Fact]
    [Trait("Speed", "Long")]
    public void A_start_does_not_keep_the_states_of_all_ended_workflows_at_once()
    {
        const string Failing = "{tasks:[{id:t, foreach:`${{ range(300) }}`, tool:`flow:fail`, arguments:{message:`no`}}]}";
        var nodes = new KernelCluster(1, adjust: static (_, usual) => usual with { MemoryBytes = 8 * Mib });
        for (var count = 0; count < 80; count++)
        {
            End(nodes, Submit(nodes, $"k{count}", Failing));
            nodes.RunFor(2_500);
        }

        var (resting, most) = (Held(nodes, 1), 0L);
        nodes.Kill(1);
        nodes.Restart(1);
        nodes.RunUntil(() => (most = Math.Max(most, Held(nodes, 1))) < 0, 5_000);

        Assert.InRange(most, resting, 5 * Mib);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void What_is_deleted_is_counted_no_longer_and_a_restart_counts_the_same()
    {
        var grace = new ForgettingOptions
        {
            Grace = TimeSpan.FromSeconds(5),
            HintTtl = TimeSpan.FromSeconds(1),
            Retention = TimeSpan.FromSeconds(30),
        };
        var nodes = new KernelCluster(3, adjust: (_, usual) => usual with { Forgetting = grace });
        var id = Submit(nodes, "k", "{tasks:[{id:a, foreach:[1,2], tasks:[{id:b, foreach:[1,2], echo(`$INDEX $INPUT`)}]}]}", Page);
        End(nodes, id);
        nodes.RunFor(5_000);
        var resting = Held(nodes, 2);
        nodes.Kill(2);
        nodes.Restart(2);
        nodes.RunFor(5_000);
        Assert.InRange(Held(nodes, 2), resting - 1_000, resting + 1_000);

        nodes.RunFor(90_000);

        Assert.All(nodes.Replicas.Values, static replica => Assert.Equal((0, 0), (replica.WorkflowCount, replica.TombstoneCount)));
        // The workflow's bucket and that of the system, with the cluster's level.
        Assert.All([1, 2, 3], node => Assert.InRange(Held(nodes, node), 5_000, 6_500));
    }

    [Fact]
    public void Values_that_a_small_node_cannot_make_fail_their_task()
    {
        var nodes = new KernelCluster(1, adjust: static (_, usual) => usual with { MemoryBytes = 64 * Mib });
        var id = Submit(nodes, "k",
            "{tasks:[{id:a, echo(`${{ [$RUN.round] + range(300000) }}`)}, {id:b, echo(`${{ [$RUN.round] + range(300) }}`)}]}");

        Assert.Equal("NOT_ENOUGH_MEMORY succeeded", FlowCluster.StatesOf(End(nodes, id)));
    }

    private static KernelCluster Cluster(Func<int, long> memoryOf) =>
        new(3, adjust: (node, usual) => usual with { MemoryBytes = memoryOf(node) });

    private static long Held(KernelCluster nodes, int node) => nodes.Replicas[new NodeId((ulong)node)].HeldBytes;

    private static SubmitCommand Command(string key, string document, string input)
    {
        var (definition, given) = (Loose.Canonical(document), Loose.Bytes(input));
        return new SubmitCommand(WorkflowId.FromKey("default", key, definition, given), "default", key, definition, given, AckLevel.K);
    }

    private static WorkflowId Submit(KernelCluster nodes, string key, string document, string input = "") =>
        Assert.IsType<Submitted>(nodes.Ask(1, Command(key, document, input))).Id;

    private static WorkflowView End(KernelCluster nodes, WorkflowId id) =>
        Assert.IsType<Shown>(nodes.Ask(1, new GetCommand("default", id, TimeSpan.FromMinutes(1)), 100_000)).View;

    private static List<WorkflowId> Fill(KernelCluster nodes, out Refused refusal)
    {
        var stored = new List<WorkflowId>();
        Reply reply;
        while ((reply = nodes.Ask(1, Command($"k{stored.Count}", Small, Page))) is Submitted submitted && stored.Count < 200)
        {
            stored.Add(submitted.Id);
            End(nodes, submitted.Id);
        }

        refusal = Assert.IsType<Refused>(reply);
        return stored;
    }
}
