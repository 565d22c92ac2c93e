using Swim.Cli;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary>An unset shell variable must not make a command run without an option. In these lines, '' is an empty word.</summary>
public sealed class EmptyValueTests
{
    [Theory]
    [InlineData("enqueue a:b --key ''", "--key")]
    [InlineData("enqueue --key= a:b a:c", "--key")]
    [InlineData("enqueue a:b --concurrency-key ''", "--concurrency-key")]
    [InlineData("enqueue a:b --alias a:c --alias ''", "--alias")]
    [InlineData("enqueue a:b --after ''", "--after")]
    [InlineData("--context '' pool pause mail", "--context")]
    [InlineData("pool resume mail --rate ''", "--rate")]
    [InlineData("retry @latest --task ''", "--task")]
    [InlineData("drain ''", "NODE")]
    public async Task An_empty_value_is_rejected(string line, string name)
    {
        var run = await CliRun.OfAsync("", [.. line.Split(' ').Select(static word => word == "''" ? "" : word)]);

        Assert.Equal(ExitCode.BadInput, run.ExitCode);
        Assert.Contains($"{name} is empty, so nothing was done.", run.Error, StringComparison.Ordinal);
    }
}
