using Swim.Simulation.Reports;
using Xunit;

namespace Swim.Simulation.Tests.Reports;

public sealed class CommandLineTests
{
    [Fact]
    public void Arguments_say_what_to_run()
    {
        var line = CommandLine.TryRead(["--scenario", "split,lost", "--nodes", "12", "--seeds", "3-9", "--json"], out var fault);
        Assert.NotNull(line);
        Assert.Empty(fault);
        Assert.Equal(["split", "lost"], line.Scenarios.Select(static scenario => scenario.Name));
        Assert.Equal((12, 3UL, 9UL, true), (line.Nodes, line.First, line.Last, line.Json));
    }

    [Theory]
    [InlineData("--mutant", "nothing")]
    [InlineData("--scenario", "nothing")]
    [InlineData("--scenario", "split,nothing")]
    [InlineData("--hunt", "--json")]
    [InlineData("--nodes", "0")]
    [InlineData("--nodes", "1001")]
    [InlineData("--seeds", "9-3")]
    [InlineData("--seeds", "1-2-3")]
    [InlineData("--seed", "-1")]
    [InlineData("--what", "1")]
    [InlineData("--keep-faults", "3,x")]
    [InlineData("--keep-workflows", "")]
    [InlineData("--plan-nodes", "0")]
    [InlineData("--heal-at", "-1")]
    [InlineData("--plant", "nothing")]
    public void A_wrong_argument_is_named(string name, string value)
    {
        Assert.Null(CommandLine.TryRead([name, value], out var fault));
        Assert.Contains(name, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void A_smaller_run_is_told_by_its_command()
    {
        const string Command = "./scripts/sim.sh --scenario mixed --nodes 3 --seed 2 --plan-nodes 7 --keep-faults none --keep-workflows 1,22 --heal-at 3.4 --shake 9";
        var line = CommandLine.TryRead(Command.Split(' ')[1..], out _);
        Assert.Equal(Command, line!.Spec(line.First).Command);
    }

    [Fact]
    public void A_missing_value_is_named()
    {
        Assert.Null(CommandLine.TryRead(["--nodes"], out var fault));
        Assert.Contains("--nodes", fault, StringComparison.Ordinal);
    }
}
