using Swim.Client.Tests.Cli.Dev;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary>Keys, moves, continuations and headers from the command line, against a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class JobCommandTests : DevNodeTests
{
    private const string Later = "{ name: job, tasks: [{ id: a, wait_for: { delay: 1d } }] }";
    private const string Quick = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_key_is_skipped_replaced_and_cancelled()
    {
        var first = await SubmitAsync(Later, "--key k --if-key-exists skip_while_open");
        Assert.Equal(first, await SubmitAsync(Later, "--key k --if-key-exists SkipWhileOpen"));
        var second = await SubmitAsync(Later, "--key k --if-key-exists replace");
        Assert.Contains("CANCELLED", (await RunAsync($"get {first} --wait")).Out, StringComparison.Ordinal);

        Assert.StartsWith(second, (await RunAsync("cancel --key k")).Out, StringComparison.Ordinal);

        Assert.Contains("CANCELLED", (await RunAsync($"get {second} --wait")).Out, StringComparison.Ordinal);
        var again = await RunAsync("cancel --key k");
        Assert.Equal((0, "", "swim: No open workflow has this key."), (again.ExitCode, again.Out, again.Error.Trim()));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_continuation_with_a_header_follows_a_job_that_is_moved()
    {
        var parent = await SubmitAsync(Later, "--key parent");
        var next = await SubmitAsync(Quick, $"--after {parent[..10]} --header filter=a=b --input 7");
        var input = await RunAsync($"get {next} --input");
        Assert.Equal(("7", "header filter=a=b"), (input.Out.Trim(), input.Error.Trim()));
        var date = $"{DateTime.UtcNow.Year + 2}-01-31";
        Assert.EndsWith($"is due at {date}T07:00:00Z", (await RunAsync($"reschedule {parent} {date}T08:00+01:00")).Out.Trim());

        Assert.Equal($"{parent}  is due now", (await RunAsync($"reschedule {parent} NOW")).Out.Trim());

        Assert.Equal(0, (await RunAsync($"get {next} --wait")).ExitCode);
        Assert.Equal(1, (await RunAsync($"reschedule {parent} 1h")).ExitCode);
    }

    [Fact]
    public async Task Bad_input_gets_its_cause()
    {
        (string Line, string Says)[] cases =
        [
            ("submit - --if-key-exists replace", "needs --key"),
            ("submit - --key k --if-key-exists skip", "skip_while_open"),
            ("submit - --even-if-failed", "needs --after"),
            ("submit - --after 0123456789abcdef0123456789abcdef", "PARENT_NOT_FOUND"),
            ("submit - --header tenant", "NAME=VALUE"),
            ("submit - --failure-handler mail", "pool:task"),
            ("schedule create s - --cron @never --failure-handler mail", "pool:task"),
            ("cancel", "ID of a workflow or --key"),
            ("cancel abc --key k", "not both"),
            ("reschedule 0123456789abcdef0123456789abcdef 9999-01-01", "at most 3650 days"),
            ("reschedule abc 31/01/2027", "2027-01-31"),
        ];
        foreach (var (line, says) in cases)
        {
            var run = await RunAsync(line, Quick);
            Assert.True(run.ExitCode == 2 && run.Error.Contains(says, StringComparison.Ordinal), $"{line}: {run}");
        }
    }

    private Task<CliRun> RunAsync(string line, string input = "") => CliRun.OfAsync(input, [.. line.Split(' '), "-s", Server]);

    private async Task<string> SubmitAsync(string document, string options)
    {
        var run = await RunAsync($"submit - {options}", document);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out.Trim();
    }
}
