using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>User data is stored as it was sent once every member can handle that, and its spelling never makes it another value.</summary>
public sealed class SpellingTests
{
    private static readonly byte[] Sent = """{"b":10.50,"a":1E2}"""u8.ToArray();
    private static readonly byte[] Canonical = """{"a":100,"b":10.5}"""u8.ToArray();

    private static readonly SubmitCommand Plain =
        KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}],"output":"$INPUT"}""");

    private static readonly ScheduleCommand Schedule =
        new("default", "s", ScheduleAction.Create) { Timing = new("@never"), Definition = Plain.Definition, Input = Sent };

    [Theory, InlineData(false), InlineData(true)]
    public void An_input_is_canonical_until_the_level_is_raised(bool isRaised)
    {
        var cluster = Start(isRaised);
        var submit = Plain with { Input = Sent, Id = WorkflowId.FromKey("default", Plain.Key, Plain.Definition.Span, Sent) };

        cluster.Ask(1, submit);
        cluster.RunFor(3_000);

        Assert.Equal(isRaised ? Sent : Canonical, ViewOf(cluster, new GetCommand("default", submit.Id, TimeSpan.Zero)).Output.ToArray());
    }

    [Fact]
    public void A_computed_object_is_sorted_around_the_values_that_were_sent()
    {
        var computed = ValueNodes.Map(("z", ValueNodes.Of(Sent)), ("y", ValueNodes.Null));

        Assert.Equal([.. """{"y":null,"z":"""u8, .. Sent, (byte)'}'], CanonicalJson.WriteWithin(computed, 100, keepsSpelling: true)!);
    }

    [Fact]
    public void All_other_data_is_canonical_below_the_level()
    {
        var signal = new SignalCommand("default", Plain.Id, "price", "1", Sent);
        var definition = Plain.Definition.ToArray();

        Assert.Equal(Canonical, ((SignalCommand)SpellingGate.Filter(signal, ClusterVersion.Minimum)).Payload.ToArray());
        Assert.Equal(Canonical, ((ScheduleCommand)SpellingGate.Filter(Schedule, ClusterVersion.Minimum)).Input.ToArray());
        Assert.Equal(Canonical, Filter(Sent));
        Assert.Equal(ReturnedWorkflow.Encode(definition, Canonical), Filter(ReturnedWorkflow.Encode(definition, Sent)));
    }

    [Fact]
    public void A_payload_is_not_converted_beyond_its_limit()
    {
        var payload = Encoding.UTF8.GetBytes($"[{string.Join(',', Enumerable.Repeat("1e20", 2_000))}]");
        var signal = new SignalCommand("default", Plain.Id, "price", "1", payload);

        Assert.Same(signal, SpellingGate.Filter(signal, ClusterVersion.Minimum));
    }

    [Fact]
    public void A_schedule_can_be_created_again_in_another_spelling()
    {
        var cluster = Start(isRaised: true);

        Assert.IsNotType<Refused>(cluster.Ask(1, Schedule));
        Assert.IsNotType<Refused>(cluster.Ask(1, Schedule with { Input = Canonical }));
        Assert.Equal("SCHEDULE_EXISTS", Assert.IsType<Refused>(cluster.Ask(1, Schedule with { Input = "{}"u8.ToArray() })).Code);
    }

    [Theory, InlineData("accept", false), InlineData("rerun", true), InlineData("fail", true)]
    public void A_result_is_canonical_if_a_change_of_its_winner_has_consequences(string policy, bool isCanonical)
    {
        var cluster = Start(isRaised: true);
        var submit = KernelCluster.Submission(
            $$$"""{"on_winner_change":"{{{policy}}}","tasks":[{"id":"a","wait_for":{"event":"price"}}],"output":"$OUTPUT[a]"}""");

        cluster.Ask(1, submit);
        cluster.Ask(1, new SignalCommand("default", submit.Id, "price", "1", Sent));
        cluster.RunFor(3_000);

        var view = ViewOf(cluster, new GetCommand("default", submit.Id, TimeSpan.Zero));
        Assert.Equal(isCanonical ? Canonical : Sent, view.Output.ToArray());
    }

    [Fact]
    public void A_repetition_in_another_spelling_completes_a_submission_whose_input_is_lost()
    {
        var cluster = Start(isRaised: true);
        var text = new string('x', 1_800_000);
        var input = Encoding.UTF8.GetBytes($$"""{"b":"{{text}}","a":1}""");
        var submit = Plain with { Key = "", Input = input, Id = WorkflowId.FromRandom(7, Plain.Definition.Span, input) };
        var respelled = submit with { Input = JsonRewriter.ToCanonical(input) };
        cluster.Loses = static send => send.To == new NodeId(3)
            && !(send.Message is PushCells { Frames: [var frame] } && frame.Cells.Any(static cell => cell.Key.Kind == CellKind.Definition));
        cluster.AskOwner(1, submit);
        cluster.RunFor(100);
        Assert.False(cluster.Replicas[new NodeId(3)].Find(submit.Id)!.IsComplete);

        Assert.Equal(submit.Id, Assert.IsType<Submitted>(cluster.AskOwner(3, respelled)).Id);
        Assert.Equal(respelled.Input.ToArray(), cluster.Replicas[new NodeId(3)].Find(submit.Id)!.Input?.ToArray());

        cluster.Loses = static _ => false;
        cluster.CatchUp();
        Assert.All(cluster.Replicas.Values, node => Assert.True(JsonRewriter.AreEqual(input, node.Find(submit.Id)!.Input!.Value.Span)));
    }

    // The first spelling always needs chunks. The second one needs them only with the greater count.
    [Theory, InlineData(1_500, true), InlineData(3_000, true), InlineData(3_000, false)]
    public void An_acknowledged_workflow_runs_although_an_earlier_copy_has_arrived_without_its_input(int count, bool ownerDies)
    {
        var cluster = Start(isRaised: true);
        var waits = KernelCluster.Submission("""{"tasks":[{"id":"a","wait_for":{"event":"go"}}],"output":"$INPUT"}""");
        var (first, second) = (Spelled("1.0"), Spelled("1"));
        cluster.IsLost = static (from, to, _) => (from.Value, to.Value) is (1, 2 or 3) or (2 or 3, 1);
        cluster.AskOwner(1, first);
        Assert.Equal(AckLevel.K, Assert.IsType<Submitted>(cluster.AskOwner(2, second)).Acked);
        var push = new PushCells([DeltaFrame.Repair(first.Bucket, [DefinitionOn(1)], null)]);

        foreach (var node in new[] { 2, 3 }) cluster.Give(1, node, push);
        cluster.RunFor(100);
        if (ownerDies) cluster.Kill(1);
        cluster.IsLost = static (_, _, _) => false;
        foreach (var node in new[] { 2, 3 })
        {
            cluster.Kill(node);
            cluster.Restart(node);
            cluster.CatchUp();
        }

        Assert.IsType<Submitted>(cluster.Ask(2, new SignalCommand("default", first.Id, "go", "1", Sent)));
        cluster.CatchUp();

        var view = ViewOf(cluster, new GetCommand("default", first.Id, TimeSpan.Zero), node: 2);
        Assert.Equal(WorkflowState.Succeeded, view.State);
        Assert.True(JsonRewriter.AreEqual(second.Input.Span, view.Output.Span));
        Assert.Equal(DefinitionOn(3).Dot, DefinitionOn(ownerDies ? 2 : 1).Dot);

        Cell DefinitionOn(int node) => cluster.Replicas[new NodeId((ulong)node)].Find(first.Id)!.Find(CellKind.Definition, default)!;

        SubmitCommand Spelled(string one)
        {
            var input = Encoding.UTF8.GetBytes($"[{string.Join(',', Enumerable.Repeat(one, count))}]");
            return waits with { Key = "", Input = input, Id = WorkflowId.FromRandom(7, waits.Definition.Span, input) };
        }
    }

    [Fact]
    public void A_step_has_the_same_key_in_any_spelling() => Assert.Equal(ArgumentHash.Of(Canonical, 7), ArgumentHash.Of(Sent, 7));

    [Theory, InlineData("10.50", "10.5"), InlineData("10.5", "10.500"), InlineData("4.2E3", "4200.0"), InlineData("4711.0", "\"pin 4711\"")]
    [InlineData("1E-07", "\"is 1e-7\""), InlineData("1e-7", "\"is 1E-07\""), InlineData("1E-07", "\"is 0.0000001\"")]
    [InlineData("0.0000125", "\"is 1.25e-05\""), InlineData("12.5E20", "\"is 1.25e+21\""), InlineData("-4711e-40", "-4.711E-37")]
    public void A_copy_of_a_sensitive_number_is_masked_in_any_spelling(string marked, string copy)
    {
        var json = Encoding.UTF8.GetBytes($$"""{"pin":{{marked}},"copy":{{copy}},"other":3.50}""");

        var shown = Encoding.UTF8.GetString(SensitiveMask.Of("pin", json)!.HideInJson(json));

        Assert.Equal("3.50", string.Concat(shown.Where(static character => char.IsAsciiDigit(character) || character == '.')));
    }

    [Fact]
    public void A_result_becomes_the_output_without_being_parsed_and_can_be_omitted()
    {
        var cluster = Start(isRaised: true);
        var records = Encoding.UTF8.GetBytes($"[{string.Join(',', Enumerable.Repeat("""{"a":1,"b":2}""", 5_000))}]");
        var echo = KernelCluster.Submission(
            """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":"$INPUT"}}],"output":"$OUTPUT[a]"}""");
        echo = echo with { Input = records, Id = WorkflowId.FromKey("default", echo.Key, echo.Definition.Span, records) };
        var get = new GetCommand("default", echo.Id, TimeSpan.Zero);
        cluster.Ask(1, echo);
        cluster.RunFor(3_000);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var view = ViewOf(cluster, get);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        var brief = ViewOf(cluster, get with { OmitsOutputs = true });

        Assert.Equal(records, view.Output.ToArray());
        Assert.InRange(allocated, 0, 30 * records.Length);
        Assert.Equal((0, 0, records.Length), (brief.Output.Length, brief.Tasks[0].Output.Length, brief.Tasks[0].OutputBytes));
    }

    private static KernelCluster Start(bool isRaised)
    {
        var cluster = new KernelCluster(3, levels: static _ => ClusterVersion.V7);
        if (isRaised) cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7));
        cluster.RunFor(1_000);
        return cluster;
    }

    private static WorkflowView ViewOf(KernelCluster cluster, GetCommand get, int node = 1) =>
        Assert.IsType<Shown>(cluster.Ask(node, get)).View;

    private static byte[] Filter(byte[] output) => Assert.IsType<ResultInput>(SpellingGate.Filter(
        new ResultInput("token", AttemptOutcomeKind.Succeeded, output, TaskFailure.None), ClusterVersion.Minimum)).Output.ToArray();
}
