using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Execution;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>A program or an MCP call is cut off, and a request that it has sent may charge after the undo.</summary>
public sealed class CutOffEffectTests
{
    private const string Cancel = "cancel";
    private const string Timeout = "timeout";

    [Theory]
    [InlineData(Cancel, EffectStanding.Unknown)]
    [InlineData(Timeout, EffectStanding.Unknown)]
    [InlineData("EXIT_CODE", EffectStanding.Undone)]
    internal void A_killed_program_leaves_its_effect_unknown(string end, EffectStanding standing) =>
        Assert.Equal(standing, AfterProgram(end));

    [Theory]
    [InlineData(Cancel, EffectStanding.Unknown)]
    [InlineData(Timeout, EffectStanding.Unknown)]
    [InlineData("MCP_ERROR", EffectStanding.Unknown)]
    [InlineData("MCP_TOOL_ERROR", EffectStanding.Undone)]
    internal void An_MCP_call_without_an_answer_leaves_its_effect_unknown(string end, EffectStanding standing) =>
        Assert.Equal(standing, AfterCall(end));

    private static EffectStanding AfterProgram(string end)
    {
        var outcome = end == Cancel
            ? ToolOutcome.Failed("EXIT_CODE", "no") with { Delay = TimeSpan.FromHours(1) }
            : ToolOutcome.Failed(end == Timeout ? ToolFailureCode.Timeout : end, "no");
        var cluster = new KernelCluster(1, meta: static (_, usual) => usual with { Capabilities = ToolCatalog.ShellCapability })
        {
            Tool = (_, arguments) => arguments.ContainsKey("argv") ? outcome : null,
        };
        var submit = KernelCluster.Submission(Loose.Json("""
            {tasks: [{id: charge, tool: `shell:exec`, arguments: {argv: [pay]}, compensate: {echo(refund), if_unknown: run}}]}
            """), allowShell: true);
        cluster.RunFor(1_000);
        cluster.Ask(1, submit);
        cluster.RunFor(1_000);

        if (end == Cancel) cluster.Ask(1, new CancelCommand("default", submit.Id));

        cluster.RunFor(5_000);
        Assert.Equal(2, cluster.Started);
        return StandingIn(cluster.Ask(1, new GetCommand("default", submit.Id, default)));
    }

    private static EffectStanding AfterCall(string end)
    {
        var node = new WorkerKernel();
        var pool = new ServedPool("mcp/bank", 2, [new HandlerOffer("mcp/bank:pay", 1, TimeSpan.FromHours(1), default)]);
        node.Say(1_000, new WorkerHello("w", [pool], [], []));
        var submit = KernelCluster.Submission(Loose.Json("""
            {tasks: [{id: charge, tool: `mcp/bank:pay`, timeout_ms: 3000, compensate: {tool: `mcp/bank:pay`, if_unknown: run}}]}
            """));
        node.Ask(submit);
        node.Pass(1_000);
        var charge = node.Assigned.Dequeue();

        if (end == Cancel) node.Ask(new CancelCommand("default", submit.Id));
        node.Pass(end == Timeout ? 2_500 : 100);
        Assert.Equal(end is Cancel or Timeout ? 1 : 0, node.Cancelled.Count);
        var kind = end is Cancel or Timeout ? AttemptOutcomeKind.Stopped : AttemptOutcomeKind.Failed;
        node.Say(charge.Connection, new ResultInput(charge.Token, kind, default, new TaskFailure(end, "no", false)));

        node.Pass(1_000);
        node.End(Assert.Single(node.Assigned));
        node.Pass(1_000);
        return StandingIn(node.Ask(new GetCommand("default", submit.Id, default)));
    }

    private static EffectStanding StandingIn(Reply? reply) => Assert.Single(Assert.IsType<Shown>(reply).View.Facts!.Rollback!.Effects).Standing;
}
