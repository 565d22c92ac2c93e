using System.Text.Json;
using System.Text.RegularExpressions;
using Swim.Cli;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>Tests <c>swim signal --wait</c>, and how <c>swim get</c> shows requests.</summary>
[Collection(nameof(TallyNode))]
public sealed class RequestCommandTests(TallyNode node)
{
    [Fact]
    public async Task The_reply_is_the_only_output_and_a_repeated_key_gets_the_same_reply()
    {
        var runs = await node.StartChainAsync(2);
        string[] words = ["signal", runs[0], "add", "--wait", "--payload", "3", "--key", "once"];

        var first = await node.SwimAsync(words);
        var repeated = V1.SignalWorkflowResponse.Parser.ParseJson(await node.PrintAsync([.. words, "-o", "json"]));

        Assert.Equal((ExitCode.Ok, "10"), (first.ExitCode, first.Out.TrimEnd()));
        Assert.Equal($"swim: A later run, {runs[1]}, received the request.", first.Error.TrimEnd());
        Assert.Equal(("10", true, runs[1]), (repeated.Reply.Json, repeated.Existing, repeated.WorkflowId));
    }

    [Fact]
    public async Task Control_characters_in_a_reply_are_escaped_without_changing_its_value()
    {
        const string Text = "\e[2J\u009B\u202E\nü";
        var run = (await node.StartChainAsync(1))[0];

        var printed = await node.PrintAsync("signal", run, "echo", "--wait", "--payload", JsonSerializer.Serialize(Text));

        Assert.Equal(Text, JsonSerializer.Deserialize<string>(printed));
        Assert.DoesNotContain(printed, static unit => unit is '\e' or '\u009B' or '\u202E');
    }

    [Fact]
    public async Task An_error_reply_has_exit_code_1()
    {
        var run = (await node.StartChainAsync(1))[0];
        string[] words = ["signal", run, "reject", "--wait", "--payload", "\"Too late.\""];

        var text = await node.SwimAsync(words);
        var json = await node.SwimAsync([.. words, "-o", "json"]);

        Assert.Equal((ExitCode.Failed, "", "swim: REJECTED: Too late."), (text.ExitCode, text.Out, text.Error.TrimEnd()));
        Assert.Equal((ExitCode.Failed, "REJECTED"), (json.ExitCode, V1.SignalWorkflowResponse.Parser.ParseJson(json.Out).Reply.Error.Code));
    }

    [Fact]
    public async Task A_workflow_that_cannot_reply_rejects_the_request_without_advice_to_repeat_it()
    {
        var run = await node.Client.StartAsync("tasks: [{ id: a, wait_for: { event: go } }]");

        var result = await node.SwimAsync("signal", run.Id, "go", "--wait");

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        Assert.StartsWith("swim: NOT_A_METHOD", result.Error);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task After_a_timeout_the_suggested_command_gets_the_reply_without_sending_a_duplicate()
    {
        var runs = await node.StartChainAsync(2);

        var result = await node.SwimAsync("signal", runs[0], "hold", "--wait", "--payload", "\"it's\"", "--timeout", "3s");

        Assert.Equal((ExitCode.TimedOut, ""), (result.ExitCode, result.Out));
        var key = Regex.Match(result.Error, "--key='([^']+)'").Groups[1].Value;
        Assert.Contains($"""swim signal {runs[1]} hold --wait --key='{key}' --payload='"it'\''s"' -s {node.Server}""", result.Error);
        await node.PrintAsync("signal", runs[0], "release", "--payload", "5");
        Assert.Equal("12\n", await node.PrintAsync("signal", runs[1], "hold", "--wait", $"--key={key}", "--payload=\"it's\""));
    }

    [Fact]
    public async Task Get_shows_each_request_with_its_reply_or_error()
    {
        var run = (await node.StartChainAsync(1))[0];
        await node.SwimAsync("signal", run, "reject", "--wait", "--payload", "\"Too late.\"");
        await node.PrintAsync("signal", run, "renew", "--wait");

        var text = await node.PrintAsync("get", run);

        Assert.Contains("request 'add'(0) -> 7\n", text);
        Assert.Contains("request 'reject'(\"Too late.\") -> REJECTED: Too late.\n", text);
        Assert.Contains("request 'renew'() -> 7\n", text);
        var step = Regex.Match(text, @"(?m)^(\d+) .*request 'add'").Groups[1].Value;
        Assert.EndsWith("payload 0\nreply 7\n", await node.PrintAsync("get", run, "--step", step));
    }
}
