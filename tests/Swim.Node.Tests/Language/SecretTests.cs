using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node.Tests.Workers.Http;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class SecretTests
{
    // No encoding of the secret for JSON or a URL changes this part.
    private const string Core = "k7Qz9vXw2Lp";
    private const string Secret = Core + "/+\"\\ &=x";
    private readonly TwoNodes _nodes;

    public SecretTests(TwoNodes nodes) => (_nodes = nodes).Save("secrets/token", Secret + "\n");

    [Theory]
    [InlineData("utf-8", "pässwort-1", "")]
    [InlineData("utf-8", " pässwort-2 ", "\r\n  \r\n")]
    [InlineData("utf-16", "pässwort-3", "\r\n")]
    [InlineData("utf-8", "first line\n$OUTPUT[t] $SECRET[token] \"\\", "\n")]
    public async Task A_program_gets_what_the_file_has_now(string encoding, string value, string end)
    {
        _nodes.Save("secrets/token", value + end, Encoding.GetEncoding(encoding));
        Assert.Equal(value, await GivenAsync("$SECRET[token]"));
    }

    [Fact]
    public async Task Each_node_uses_its_own_source()
    {
        Environment.SetEnvironmentVariable(TwoNodes.Prefix + "DB_PASS_WORD", "from-a-variable");
        _nodes.Save("secrets/db.pass-word", "from-a-file");
        Assert.Equal("from-a-variable", await GivenAsync("$SECRET[db.pass-word]", "variables"));
        Assert.Equal($"from-a-file:{Secret}", await GivenAsync("$SECRET[db.pass-word]:$SECRET[token]"));
        Assert.DoesNotContain("from-a-variable", (await _nodes.RunAsync(Shell("env", "none", "variables"))).ToString());
    }

    [Theory]
    [InlineData("team a", "team a")]
    [InlineData("équipe (2)", "équipe (2)")]
    [InlineData("org/team", "org%2Fteam")]
    [InlineData("org%2Fteam", "org%252Fteam")]
    [InlineData("..", "%2E.")]
    [InlineData("../secrets/green", "%2E.%2Fsecrets%2Fgreen")]
    [InlineData("green/", "green%2F")]
    public async Task Any_namespace_has_a_folder_of_its_own_and_reaches_no_other(string space, string folder)
    {
        _nodes.Save("token", "outside-the-directory");
        _nodes.Save("secrets/green/token", "token-of-green");
        Assert.Equal(Secret, await GivenAsync("$SECRET[token]", space: space));
        _nodes.Save($"secrets/{folder}/token", "token-of-its-own");
        Assert.Equal("token-of-its-own", await GivenAsync("$SECRET[token]", space: space));
    }

    [Fact]
    public async Task A_namespace_has_its_own_secrets_before_those_of_all()
    {
        _nodes.Save("secrets/red/token", "token-of-red");
        _nodes.Save("secrets/default/own", "own-of-default");
        Assert.Equal("token-of-red", await GivenAsync("$SECRET[token]", space: "red"));
        Assert.Equal(Secret, await GivenAsync("$SECRET[token]", space: "blue"));
        Assert.Equal("own-of-default", await GivenAsync("$SECRET[own]"));
        Assert.Equal("SECRET_NOT_FOUND", (await _nodes.RunAsync(Shell("true", "$SECRET[own]"), space: "red")).Tasks[0].Error.Code);
        await Assert.ThrowsAsync<SwimException>(() => _nodes.RunAsync(Shell("true", "$SECRET[red/token]")));
    }

    [Theory]
    [InlineData("files", "absent", "no such file")]
    [InlineData("files", "empty", "1 to 65536 bytes")]
    [InlineData("variables", "absent", TwoNodes.Prefix + "ABSENT is not set")]
    public async Task A_missing_secret_says_why(string node, string name, string why)
    {
        _nodes.Save("secrets/empty", "\n");
        var error = (await _nodes.RunAsync(Shell("true", $"$SECRET[{name}]", node))).Tasks[0].Error;
        Assert.Equal("SECRET_NOT_FOUND", error.Code);
        Assert.Contains(why, error.Message);
    }

    [Fact]
    public async Task The_name_of_a_secret_in_the_input_stays_text() => Assert.Equal(
        $"$SECRET[token] $OUTPUT[!token] {Secret}",
        await GivenAsync("$INPUT $SECRET[token]", input: "\"$SECRET[token] $OUTPUT[!token]\""));

    [Theory]
    [InlineData("printenv S; printenv S >&2; exit 3", "SHELL_EXIT")]
    [InlineData("printenv S | head -c 12; sleep 0.3; printenv S | tail -c +13; exit 3", "SHELL_EXIT")]
    [InlineData("printenv S", "SECRET_IN_OUTPUT")]
    [InlineData("printenv S | base64", "SECRET_IN_OUTPUT")]
    [InlineData("printf '\\377'; printenv S", "SECRET_IN_OUTPUT")]
    public async Task What_a_program_prints_has_stars(string script, string code) =>
        Assert.Contains("********", await KeptAsync(Shell(script), code));

    [Theory]
    [InlineData("argv: ['$SECRET[token]']", "SHELL_NOT_FOUND")]
    [InlineData("argv: [echo, '$SECRET[token]'], output: json", "SECRET_IN_OUTPUT")]
    public Task An_error_of_the_tool_does_not_quote_it(string arguments, string code) => KeptAsync(One("shell:exec", arguments), code);

    [Theory]
    [InlineData(200, false, "")]
    [InlineData(200, true, "SECRET_IN_OUTPUT")]
    [InlineData(401, true, "HTTP_STATUS")]
    public async Task A_service_gets_it_and_its_answer_is_guarded(int status, bool repeats, string code)
    {
        (string Header, string? Body) got = default;
        await using var server = await HttpServer.StartAsync(async context =>
        {
            got = (context.Request.Headers.Authorization.ToString(), (await context.Request.ReadFromJsonAsync<string[]>())![0]);
            context.Response.StatusCode = status;
            await context.Response.WriteAsJsonAsync(new { said = repeats ? got.Header : "fine" });
        });
        var request = $"url: '{server.Url("/?key=$SECRET[token]")}', headers: {{ Authorization: 'Bearer $SECRET[token]' }}";
        await KeptAsync(One("http:post", request + ", body: ['$SECRET[token]']"), code);
        Assert.Equal(("Bearer " + Secret, Secret), got);
    }

    [Theory]
    [InlineData("log", "")]
    [InlineData("throw", "REFUSED")]
    [InlineData("return", "SECRET_IN_OUTPUT")]
    [InlineData("checkpoint", "SECRET_IN_OUTPUT")]
    public async Task A_worker_gets_it_and_its_reports_are_guarded(string how, string code)
    {
        var shown = await KeptAsync(One("vault:use", $"how: {how}, token: '$SECRET[token]'", ""), code);
        if (how == "log") Assert.Contains("got ********", shown);
    }

    [Fact]
    public Task A_task_of_a_worker_fails_without_its_secret() =>
        KeptAsync(One("vault:use", "how: log, token: '$SECRET[absent]'", ""), "SECRET_NOT_FOUND");

    internal static async Task<string> Handle(Use use, TaskContext task)
    {
        Assert.Equal(Secret, use.Token);
        task.Logger.Log(LogLevel.Warning, default, use.Token, null, static (token, _) => $"got {token}");
        task.ReportProgress(0.5, use.Token);
        if (use.How == "throw") throw new TaskFailedException("REFUSED", $"{use.Token} is wrong");
        if (use.How != "checkpoint") return use.How == "return" ? use.Token : "done";
        task.Checkpoint(use);
        await Task.Delay(TwoNodes.Patience, task.CancellationToken);
        return "not stopped";
    }

    private static string One(string tool, string arguments, string node = "files") =>
        $"tasks: [{{ id: t, tool: '{tool}', capabilities: [{node}], arguments: {{ {arguments} }} }}]";

    private static string Shell(string script, string value = "$SECRET[token]", string node = "files") =>
        One("shell:exec", $"argv: [sh, -c, {JsonSerializer.Serialize(script)}], env: {{ S: '{value}' }}", node);

    private async Task<string> GivenAsync(string value, string node = "files", string space = "", string input = "")
    {
        var file = _nodes.Save("given", "");
        var run = await _nodes.RunAsync(Shell($"printf %s \"$S\" >'{file}'", value, node), input, space);
        Assert.True(run.State == WorkflowState.Succeeded, run.ToString());
        return await File.ReadAllTextAsync(file);
    }

    // The secret is in no answer, no log and no file of either node. The files do have the document, so the search can find text.
    private async Task<string> KeptAsync(string document, string code)
    {
        var name = $"run-{Guid.NewGuid()}";
        var run = await _nodes.RunAsync($"name: {name}\n{document}");
        Assert.True(code == (run.Tasks[0].Error?.Code ?? ""), run.ToString());
        var shown = $"{run} {await _nodes.Client.LogsAsync(new GetLogsRequest { WorkflowId = run.WorkflowId, TaskId = "t" })}";
        Assert.All(_nodes.Logged.Append(shown), static text => Assert.DoesNotContain(Core, text));
        Assert.Equal((true, false), (await IsStoredAsync(name), await IsStoredAsync(Core)));
        return shown;
    }

    // A node locks its files against File.Open.
    private async Task<bool> IsStoredAsync(string text)
    {
        using var search = System.Diagnostics.Process.Start("grep", ["-rqsF", text, Path.Combine(_nodes.Root, "data")]);
        await search.WaitForExitAsync();
        return search.ExitCode == 0;
    }

    internal sealed record Use(string How, string Token);
}
