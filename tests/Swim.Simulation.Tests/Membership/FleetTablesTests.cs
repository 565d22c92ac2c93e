using Swim.Simulation.Membership;
using Xunit;

namespace Swim.Simulation.Tests.Membership;

public sealed class FleetTablesTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public void The_tables_hold_the_figures_of_the_runs_and_how_ours_stands_to_plain_SWIM()
    {
        var scenario = FleetScenario.Find("detect")!;
        var runs = Baseline.All.Select(detector => scenario.Run(32, 1, detector)).ToList();
        using var output = new StringWriter();
        FleetTables.Write(output, runs);
        var text = output.ToString();
        var ours = runs.Find(static run => run.Baseline == "ours")!;
        Assert.Contains(FormattableString.Invariant($"| detect | 32 | ours | {ours["first_detection_p50_s"]:0.##} |"), text, StringComparison.Ordinal);
        Assert.Contains("of plain SWIM's median time to full detection", text, StringComparison.Ordinal);
        Assert.Contains("| detect | plain | CrashedFoundByAll | yes |", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--membership tables", "add --into FILE")]
    [InlineData("--membership tables --into no/such/folder/tables.md", "cannot be read")]
    public void Tables_without_a_place_are_refused_before_any_run(string arguments, string message)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        Assert.Equal(2, FleetCommand.Run(arguments.Split(' '), output, errors));
        Assert.Contains(message, errors.ToString(), StringComparison.Ordinal);
        Assert.Equal("", output.ToString());
    }
}
