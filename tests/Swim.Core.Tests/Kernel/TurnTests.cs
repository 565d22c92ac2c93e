using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>The rules of turns.</summary>
public sealed class TurnTests
{
    private const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";

    [Fact]
    public void The_inputs_of_a_turn_share_one_record_and_one_sync()
    {
        var node = new LoneKernel();
        for (var key = 0; key < 20; key++) node.Ask(Submission($"{key}"));

        node.EndTurn();
        node.Do(kernel => kernel.OnPersisted(node.Now, kernel.Appended));

        Assert.Single(node.Records);
        Assert.Equal(20, node.Answers.Count(static answer => answer.Reply is Submitted { Acked: AckLevel.All }));
        Assert.Equal(20, node.Replayed().WorkflowCount);
    }

    [Fact]
    public void A_read_that_waits_for_a_full_disk_is_answered_from_what_the_log_has()
    {
        var node = new LoneKernel();
        node.Ask(Submission("old"));
        node.Settle();
        node.Ask(Submission("new"));
        node.Ask(Get("old"));
        node.EndTurn();

        node.Do(kernel => kernel.OnDiskFull(node.Now, isFull: true));
        node.EndTurn();

        Assert.Equal([1, 2, 3], node.Answers.Select(static answer => answer.CommandId));
        Assert.Equal("DISK_FULL", Assert.IsType<Refused>(node.Answers[1].Reply).Code);
        Assert.IsType<Shown>(node.Answers[2].Reply);
    }

    private static SubmitCommand Submission(string key) => KernelCluster.Submission(Job, key);

    private static GetCommand Get(string key) => new("default", Submission(key).Id, TimeSpan.Zero);

    [Fact]
    public void Answers_wait_for_the_record_of_their_turn()
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        node.Ask(Get("k"));
        node.EndTurn();
        var early = node.Answers.Count;
        node.Settle();
        Assert.Equal((0, 2), (early, node.Answers.Count));
    }

    [Fact]
    public void A_checkpoint_has_no_cell_that_the_log_lacks()
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        Assert.Throws<InvariantException>(() => node.Kernel.NextPiece());

        node.EndTurn();

        Assert.Equal((1, 1), (node.Kernel.NextPiece().Blocks.Count, node.Records.Count));
    }

    [Fact]
    public void A_full_disk_shows_nothing_of_the_open_turn() => Assert.All(
        FullAfter(static node => node.Ask(Get("k")), isTurnOver: false),
        static answer => Assert.Equal("DISK_FULL", Assert.IsType<Refused>(answer.Reply).Code));

    [Fact]
    public void A_full_disk_acknowledges_nothing_that_it_lacks() =>
        Assert.Equal("DISK_FULL", Assert.IsType<Refused>(Assert.Single(FullAfter(static _ => { }, isTurnOver: true)).Reply).Code);

    private static List<Answer> FullAfter(Action<LoneKernel> more, bool isTurnOver)
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        more(node);
        if (isTurnOver) node.EndTurn();
        node.Do(kernel => kernel.OnDiskFull(node.Now, isFull: true));
        node.EndTurn();
        Assert.NotEmpty(node.Answers);
        return node.Answers;
    }

    [Fact]
    public void A_workflow_submitted_after_its_tombstone_was_dropped_survives()
    {
        var node = new LoneKernel();
        var id = Submission("k").Id;
        foreach (var command in new Command[] { Submission("k"), new CancelCommand("default", id), new DeleteCommand("default", id) })
        {
            node.Ask(command);
            node.Settle();
        }

        Assert.Equal(1, node.Replica.TombstoneCount);
        for (var ticks = 0; ticks < 1_000 && node.Replica.TombstoneCount > 0; ticks++) node.Tick();
        node.Ask(Submission("k"));
        node.Settle();

        Assert.Equal((0, 1), (node.Replica.TombstoneCount, node.Replica.WorkflowCount));
        Assert.Equal(1, node.Replayed().WorkflowCount);
    }

    [Fact]
    public void News_of_lost_writes_changes_the_writer_at_once()
    {
        var node = new LoneKernel();
        var writer = node.Replica.Writer;
        var seen = new DotContext();
        seen.AddRange(writer, 1, 5);
        var news = new PushCells([DeltaFrame.Repair(Submission("other").Bucket, [], seen)]);

        node.Ask(Submission("k"));
        node.Do(kernel => kernel.OnMessage(node.Now, new NodeId(2), news));
        var next = node.Replica.Writer;
        node.Settle();

        Assert.True(next != writer && node.Replayed() is { WorkflowCount: 1 } replayed && replayed.Writer == next);
    }

    [Fact]
    public void A_flood_of_large_inputs_is_cut_into_records()
    {
        var node = new LoneKernel();
        var input = Encoding.UTF8.GetBytes($"\"{new string('x', 600_000)}\"");
        for (var key = 0; key < 12; key++) node.Ask(Submission($"{key}") with { Input = input });
        node.Settle();
        Assert.True(node.Records.TrueForAll(static record => record.Record.Length < TurnBudget.BytesMax));
        Assert.Equal(12, node.Replayed().WorkflowCount);
    }

    [Fact]
    public void Each_record_names_its_buckets()
    {
        var node = new LoneKernel();
        for (var key = 0; key < 200; key++) node.Ask(Submission($"{key}"));
        node.Settle();
        // The planner writes in all these buckets after the last input.
        for (var key = 0; key < 200; key++) node.Ask(new CancelCommand("default", Submission($"{key}").Id));
        node.Settle();
        Assert.True(node.Records.TrueForAll(static record => record.Buckets.Named is not null));
        Assert.Equal(200, node.Replayed().WorkflowCount);
    }
}
