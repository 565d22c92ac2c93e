using Swim.Core.Contract;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

/// <summary>The results of a fan-out pass the share of the memory that one workflow may have.</summary>
public sealed class MethodMemoryTests
{
    private const int Steps = 100;
    private static readonly string Result = $"\"{new string('a', 50_000)}\"";

    private readonly HandRun _run = new(memoryBytes: 14 << 20);
    private readonly int _ranBeforeBlock;

    public MethodMemoryTests()
    {
        _run.Decide([.. Enumerable.Range(1, Steps).Select(static step => Call(step))]);
        _ranBeforeBlock = RunSteps();
        _run.Decide();
    }

    [Fact]
    public void The_run_is_blocked_and_no_step_has_failed_when_it_gets_more_memory()
    {
        Assert.InRange(_ranBeforeBlock, 1, Steps - 1);
        Assert.Equal("NOT_ENOUGH_MEMORY", _run.Status.BlockedCode);

        _run.Cluster.Kill(1);
        _run.Cluster.Adjust = static (_, usual) => usual with { MemoryBytes = 1 << 30 };
        _run.Cluster.Reboot(1);
        _run.Connect(1);

        Assert.Equal(Steps, _ranBeforeBlock + RunSteps());
        while (_run.Status.OpenStepCount > 0) Assert.DoesNotContain("Failed", _run.Decide(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_run_can_be_cancelled_and_clean_up()
    {
        _run.Cluster.Ask(1, new CancelCommand("default", _run.Id));

        _run.Decide([.. Enumerable.Range(1, Steps).Select(static step => new DecisionCommand(CommandKind.Cancel, step)), Call(Steps + 1)]);
        _run.Succeed(_run.Take("step"), "7");

        Assert.Equal($"Succeeded {Steps + 1} 7", _run.Decide(new DecisionCommand(CommandKind.Cancelled)));
        Assert.Equal("Cancelled", $"{_run.View.State}");
    }

    private int RunSteps()
    {
        var count = 0;
        for (; _run.TryTake("step", 1_000) is { } step; count++) _run.Succeed(step, Result);
        return count;
    }
}
