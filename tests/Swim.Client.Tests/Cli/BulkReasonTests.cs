using Swim.Client.Tests.Fakes;
using Xunit;

namespace Swim.Client.Tests.Cli;

public sealed class BulkReasonTests
{
    [Theory]
    [InlineData("cancel", "duplicate", true), InlineData("delete", "duplicate", true)]
    [InlineData("cancel", "", false), InlineData("pause", "duplicate", false)]
    public async Task The_preview_warns_if_the_action_cannot_record_the_reason(string action, string reason, bool warns)
    {
        await using var node = await FakeNode.StartAsync();
        node.Answers.List = static _ => new();

        var run = await CliRun.OfAsync(["bulk", action, "--reason", reason, "-s", node.Address.ToString()]);

        Assert.Equal((0, warns), (run.ExitCode, run.Error.Contains("--reason is ignored", StringComparison.Ordinal)));
    }
}
