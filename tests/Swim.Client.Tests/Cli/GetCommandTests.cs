using System.Text.Json.Nodes;
using Swim.Client.Tests.Cli.Dev;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary><c>swim get --key</c> and <c>--input</c> against a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class GetCommandTests : DevNodeTests
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: $INPUT.size } }]";

    [Fact]
    public async Task A_run_is_found_by_its_key_and_shows_what_it_was_given()
    {
        var id = (await SwimAsync("submit", "-", "--key", "Größe 7", "--input", """{"size": "groß"}""")).Out.Trim();

        Assert.Contains(id, (await SwimAsync("get", "--key", "Größe 7", "--wait", "-o", "json")).Out, StringComparison.Ordinal);
        Assert.Equal("groß", (string?)JsonNode.Parse((await SwimAsync("get", "--key", "Größe 7", "--input")).Out)!["size"]);
        Assert.Equal("groß", (string?)JsonNode.Parse((await SwimAsync("get", id, "--input", "--task", "a")).Out)!["value"]);

        Assert.Matches("""\(size: "groß"\)\s+key Größe 7""", (await SwimAsync("get", id, "--wide")).Out);
        Assert.DoesNotContain("Größe 7", (await SwimAsync("get", id)).Out, StringComparison.Ordinal);

        await AssertRefusedAsync("KEY_NOT_FOUND", "get", "--key", "größe 7");
        await AssertRefusedAsync("attempt", "get", id, "--input", "--task", "a", "--attempt", "2");
        await AssertRefusedAsync("but not both", "get", id, "--key", "k");
        await AssertRefusedAsync("but not both", "get");
        await AssertRefusedAsync("--attempt needs", "get", id, "--attempt", "1");
    }

    private async Task AssertRefusedAsync(string says, params string[] args)
    {
        var run = await CliRun.OfAsync(Echo, [.. args, "-s", Server]);
        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
    }

    private async Task<CliRun> SwimAsync(params string[] args)
    {
        var run = await CliRun.OfAsync(Echo, [.. args, "-s", Server]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }
}
