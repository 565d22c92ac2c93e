using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Api.Pages;
using Swim.Node.Http;
using Swim.Node.Startup;

namespace Swim.Cli.Commands;

/// <summary>
/// <c>swim ui</c>: serves the overview on this machine and asks the cluster with the user's token. It only reads. The path is a secret,
/// which keeps out other users of the machine and the pages of other sites.
/// </summary>
internal static class UiCommand
{
    public static Command Create(CommandRunner runner)
    {
        var port = new Option<int?>("--port")
        {
            Description = "Port on 127.0.0.1. Default: any free one.",
            HelpName = "PORT",
            CustomParser = static given => WholeNumber.Read(given),
        };
        var command = new Command("ui", "Serves an overview of the cluster to a browser on this machine, until Ctrl-C.") { port };
        command.SetAction((parsed, cancel) =>
            runner.RunAsync(parsed, follows: true, (run, limit) => ServeAsync(run, parsed.GetValue(port) ?? 0, limit), cancel));
        return command;
    }

    private static async Task<int> ServeAsync(CommandRun run, int port, CancellationToken end)
    {
        if (port is < 0 or > ushort.MaxValue) throw new BadInputException($"--port {port} is not a port: give 1 to 65535.");
        await run.AskAsync(run.Client.StatusAsync(end)).ConfigureAwait(false);
        var root = $"/{RandomNumberGenerator.GetHexString(32, lowercase: true)}";
        using var web = Build(run, root, port);
        try
        {
            await web.StartAsync(end).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is IOException or System.Net.Sockets.SocketException)
        {
            throw new BadInputException(
                $"--port {port} cannot be used: {fault.GetBaseException().Message}. Leave it out for any free port.");
        }

        var url = $"{web.Urls.First()}{root}/";
        await run.Terminal.Out.WriteLineAsync(run.IsJson ? new JsonObject { ["url"] = url }.ToJsonString() : url).ConfigureAwait(false);
        await run.Terminal.Out.FlushAsync(end).ConfigureAwait(false);
        await Task.Delay(Timeout.Infinite, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCode.Ok;
    }

    private static WebApplication Build(CommandRun run, string root, int port)
    {
        var builder = WebHosting.Create();
        builder.Services.AddRoutingCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        var web = builder.Build();
        web.Use(ReportAsync);
        web.MapGet(root, http => OverviewAsync(http, run, root));
        web.MapGet(root + "/v1/workflows/{id}", http => WorkflowAsync(http, run.Client));
        return web;
    }

    private static async Task OverviewAsync(HttpContext http, CommandRun run, string root)
    {
        var request = OverviewPage.RequestOf(http, Grants.Of(Credential.Of(run.Options)?.Token.Grants ?? ""));
        var workflows = await run.Client.ListAsync(request, http.RequestAborted).ConfigureAwait(false);
        var workers = await run.Client.WorkersAsync("", http.RequestAborted).ConfigureAwait(false);
        var members = await run.Client.MembersAsync(http.RequestAborted).ConfigureAwait(false);
        await HtmlPage.WriteAsync(http, OverviewPage.Tables(root, workflows, workers, members)).ConfigureAwait(false);
    }

    private static async Task WorkflowAsync(HttpContext http, SwimClient client)
    {
        var asking =
            client.GetAsync($"{http.Request.RouteValues["id"]}", $"{http.Request.Query["namespace"]}", default, http.RequestAborted);
        await ProtoJson.WriteAsync(http, await asking.ConfigureAwait(false)).ConfigureAwait(false);
    }

    private static async Task ReportAsync(HttpContext http, RequestDelegate next)
    {
        (http.Response.Headers.XContentTypeOptions, http.Response.Headers.CacheControl) = ("nosniff", "no-store");
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (SwimException failure)
        {
            var problem = Problem.Of(Problem.StatusOf(failure.Status, failure.Retryable), failure.Code, failure.Message);
            await problem.WriteAsync(http).ConfigureAwait(false);
        }
    }
}
