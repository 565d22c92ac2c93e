using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>A double near the limits of its range isn't stored while a member may be unable to parse it.</summary>
public sealed class ExtremeNumberGateTests
{
    private static readonly byte[] Extreme = """{"text":"\"","lowest":[1.7976931348623157e+308]}"""u8.ToArray();

    private static readonly SubmitCommand Plain =
        KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");

    [Theory, InlineData("input"), InlineData("document"), InlineData("schedule"), InlineData("signal")]
    public void A_command_is_rejected_until_the_level_is_raised(string place)
    {
        var cluster = new KernelCluster(3, levels: static _ => ClusterVersion.V7);
        BucketCommand command = place switch
        {
            "input" => Plain with { Input = Extreme, Id = WorkflowId.FromKey("default", "k", Plain.Definition.Span, Extreme) },
            "document" => KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":5e-324}}]}"""),
            "schedule" => new ScheduleCommand("default", "s", ScheduleAction.Create)
            {
                Timing = new("@never"),
                Definition = Plain.Definition,
                Input = Extreme,
            },
            _ => new SignalCommand("default", Plain.Id, "price", "1", Extreme),
        };

        var refused = Assert.IsType<Refused>(cluster.Ask(1, command));
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        cluster.RunFor(1_000);

        Assert.Equal("MEMBER_TOO_OLD", refused.Code);
        Assert.Contains("1e308", refused.Message, StringComparison.Ordinal);
        if (command is SignalCommand) Assert.NotEqual("MEMBER_TOO_OLD", (cluster.Ask(1, command) as Refused)?.Code);
        else Assert.IsNotType<Refused>(cluster.Ask(1, command));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_task_with_such_a_result_fails_only_below_the_level(bool isRaised)
    {
        var cluster = new KernelCluster(3, levels: static _ => ClusterVersion.V7);
        if (isRaised) cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7));
        var sum = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:sum","arguments":{"values":[5e307,5e307]}}]}""");

        cluster.Ask(1, sum);
        cluster.RunFor(3_000);

        var shown = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", sum.Id, TimeSpan.Zero)));
        Assert.Equal(isRaised ? WorkflowState.Succeeded : WorkflowState.Failed, shown.View.State);
    }

    [Fact]
    public void Every_kind_of_output_from_a_worker_is_checked()
    {
        byte[][] outputs =
        [
            Extreme,
            Encoding.UTF8.GetBytes("1" + new string('0', 308)),
            ReturnedWorkflow.Encode(Plain.Definition.ToArray(), Extreme),
            new DecisionAnswer([Extreme], []).Encode(),
            new DecisionAnswer([], [new DecisionCommand(CommandKind.Return, 0) { Json = Extreme }]).Encode(),
        ];

        Assert.All(outputs.Select(ResultOf), static result =>
        {
            var failed = Assert.IsType<ResultInput>(ExtremeNumberGate.Filter(result, ClusterVersion.Minimum));
            Assert.Equal((AttemptOutcomeKind.Failed, "INVALID_RESULT", 0), (failed.Kind, failed.Failure.Code, failed.Output.Length));
            Assert.Same(result, ExtremeNumberGate.Filter(result, ClusterVersion.V7));
        });
    }

    [Fact]
    public void Strings_and_other_numbers_pass()
    {
        var result = ResultOf("""["\"5e-324",true,9e+307,1e-308]"""u8.ToArray());

        Assert.Same(result, ExtremeNumberGate.Filter(result, ClusterVersion.Minimum));
    }

    private static ResultInput ResultOf(byte[] output) => new("token", AttemptOutcomeKind.Succeeded, output, TaskFailure.None);
}
