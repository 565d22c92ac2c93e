using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client.Tests.Cli;
using Swim.Client.Tests.Fakes;
using Swim.Node;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Client.Tests.Names;

/// <summary>A real node, used through gRPC, HTTP, the CLI, and the links and forms of its dashboard.</summary>
public sealed partial class NodeFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swim-names-");
    private NodeHost _host = null!;

    public string Name { get; init; } = "node";

    public SwimClient Client { get; private set; } = null!;

    public HttpClient Http { get; private set; } = null!;

    /// <summary>Returns the page's first link with these query values.</summary>
    public static string LinkIn(string page, params (string Field, string Value)[] wanted) => Link().Matches(page)
        .Select(static link => WebUtility.HtmlDecode(link.Groups[1].Value).Split('#')[0])
        .First(link => wanted.All(one => QueryHelpers.ParseQuery(link).GetValueOrDefault(one.Field) == Typed(one.Value)));

    /// <summary>Returns what a user types into the dashboard for a name.</summary>
    public static string Typed(string name) =>
        name != name.Trim() || (name is ['"', .. var inner, '"'] && Typed(inner) != inner) ? $"\"{name}\"" : name;

    public async Task InitializeAsync()
    {
        var options = new NodeOptions { Name = Name, DataDirectory = _directory.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0 };
        _host = await NodeHost.StartAsync(
            options with { LogLevel = LogLevel.Error, HttpNamespace = "path:/teams", LogSegmentBytes = 1 << 20 });
        Client = new SwimClient(new() { Servers = [new("127.0.0.1", _host.GrpcPort)] });
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{_host.HttpPort}") };
        await TestWait.UntilAsync(() => _host.PlansAmong > 0);
    }

    public async Task DisposeAsync()
    {
        Client.Dispose();
        Http.Dispose();
        await _host.StopAsync();
        _directory.Delete(recursive: true);
    }

    /// <summary>Creates a worker whose handlers all fail.</summary>
    public IHost CreateWorker(IEnumerable<string> tools)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:swim"] = $"127.0.0.1:{_host.GrpcPort}";
        var worker = builder.Services.AddSwimWorker();
        foreach (var tool in tools) worker.AddTask(tool, Fail);
        return builder.Build();

        static int Fail() => throw new TaskFailedException(" E&1 ", "As planned.") { Retryable = false };
    }

    public async Task<string> CliAsync(string[] args, string input = "")
    {
        var run = await CliRun.OfAsync(args, Encoding.UTF8.GetBytes(input), $"127.0.0.1:{_host.GrpcPort}");
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    public Task<string> GetAsync(string address) => Http.GetStringAsync(address);

    public async Task<string> PostAsync(string address, HttpContent? content = null)
    {
        using var response = await Http.PostAsync(address, content);
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, body);
        return body;
    }

    /// <summary>Opens the page's link to an action, and submits the dialog.</summary>
    public async Task ClickAsync(string page, string action, string name)
    {
        var form = Dialog().Match(await GetAsync(LinkIn(page, ("do", action), ("on", name))));
        using var content = ContentOf(form.Value);
        await PostAsync(WebUtility.HtmlDecode(form.Groups[1].Value), content);
    }

    /// <summary>Submits the page's form of that CSS class unchanged.</summary>
    public async Task<string> ResubmitAsync(string page, string form)
    {
        using var content = ContentOf(page.Split($"<form class=\"{form}\"")[1].Split("</form>")[0]);
        return await GetAsync($"?{await content.ReadAsStringAsync()}");
    }

    private static FormUrlEncodedContent ContentOf(string form) => new(Input().Matches(form)
        .Select(static input => KeyValuePair.Create(input.Groups[1].Value, WebUtility.HtmlDecode(input.Groups[2].Value))));

    [GeneratedRegex("href=\"(\\?[^\"]*)\"")]
    private static partial Regex Link();

    [GeneratedRegex("<dialog.*?action=\"([^\"]*)\".*</dialog>", RegexOptions.Singleline)]
    private static partial Regex Dialog();

    [GeneratedRegex("<input[^>]* name=\"([^\"]*)\" value=\"([^\"]*)\"")]
    private static partial Regex Input();
}
