using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>The rules of turns. Each holds, and its planted bug breaks it.</summary>
public sealed class TurnTests
{
    private const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";

    private static readonly Dictionary<Mutant, Func<bool>> Rules = new()
    {
        [Mutant.OutputsBeforeEndOfTurn] = AnswersWaitForTheRecordOfTheirTurn,
        [Mutant.CheckpointWithinTurn] = ACheckpointHasNoCellThatTheLogLacks,
        [Mutant.FullDiskWithinTurn] = AFullDiskShowsNothingOfTheOpenTurn,
        [Mutant.OwnAnswerLeavesFullDisk] = AFullDiskAcknowledgesNothingThatItLacks,
        [Mutant.ForgettingWithinTurn] = AWorkflowSubmittedAfterItsTombstoneWasDroppedSurvives,
        [Mutant.RollbackWaitsForTurn] = NewsOfLostWritesChangesTheWriterAtOnce,
        [Mutant.TurnWithoutBudget] = AFloodOfLargeInputsIsCutIntoRecords,
        [Mutant.RecordOfAnyWidth] = EachRecordNamesItsBuckets,
    };

    public static TheoryData<string> Bugs { get; } = [.. InjectedBugs.OfTurns.Select(static bug => $"{bug}")];

    [Theory, MemberData(nameof(Bugs))]
    public void A_rule_holds_and_its_bug_breaks_it(string name)
    {
        var bug = Enum.Parse<Mutant>(name);

        Assert.True(Rules[bug](), "It does not hold.");
        Assert.False(InjectedBugs.Run(bug, Rules[bug]), "The bug goes unnoticed.");
    }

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

    private static bool AnswersWaitForTheRecordOfTheirTurn()
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        node.Ask(Get("k"));
        node.EndTurn();
        var early = node.Answers.Count;
        node.Settle();
        return (early, node.Answers.Count) == (0, 2);
    }

    private static bool ACheckpointHasNoCellThatTheLogLacks()
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        try
        {
            return node.Kernel.NextPiece().Blocks.Count == node.Records.Count;
        }
        catch (InvariantException)
        {
            node.EndTurn();
            return (node.Kernel.NextPiece().Blocks.Count, node.Records.Count) == (1, 1);
        }
    }

    private static bool AFullDiskShowsNothingOfTheOpenTurn() => FullAfter(static node => node.Ask(Get("k")), isTurnOver: false)
        .TrueForAll(static answer => answer.Reply is Refused { Code: "DISK_FULL" });

    private static bool AFullDiskAcknowledgesNothingThatItLacks() =>
        FullAfter(static _ => { }, isTurnOver: true) is [{ Reply: Refused { Code: "DISK_FULL" } }];

    private static List<Answer> FullAfter(Action<LoneKernel> more, bool isTurnOver)
    {
        var node = new LoneKernel();
        node.Ask(Submission("k"));
        more(node);
        if (isTurnOver) node.EndTurn();
        node.Do(kernel => kernel.OnDiskFull(node.Now, isFull: true));
        node.EndTurn();
        return node.Answers;
    }

    private static bool AWorkflowSubmittedAfterItsTombstoneWasDroppedSurvives()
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
        return node.Replayed().WorkflowCount == 1;
    }

    private static bool NewsOfLostWritesChangesTheWriterAtOnce()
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

        return next != writer && node.Replayed() is { WorkflowCount: 1 } replayed && replayed.Writer == next;
    }

    private static bool AFloodOfLargeInputsIsCutIntoRecords()
    {
        var node = new LoneKernel();
        var input = Encoding.UTF8.GetBytes($"\"{new string('x', 600_000)}\"");
        for (var key = 0; key < 12; key++) node.Ask(Submission($"{key}") with { Input = input });
        node.Settle();
        return node.Records.TrueForAll(static record => record.Record.Length < CallBudget.BytesMax) && node.Replayed().WorkflowCount == 12;
    }

    private static bool EachRecordNamesItsBuckets()
    {
        var node = new LoneKernel();
        for (var key = 0; key < 200; key++) node.Ask(Submission($"{key}"));
        node.Settle();
        // The planner writes in all these buckets after the last input.
        for (var key = 0; key < 200; key++) node.Ask(new CancelCommand("default", Submission($"{key}").Id));
        node.Settle();
        return node.Records.TrueForAll(static record => record.Buckets.Named is not null) && node.Replayed().WorkflowCount == 200;
    }
}
