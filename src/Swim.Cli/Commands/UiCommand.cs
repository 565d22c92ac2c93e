using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Http;
using Swim.Node.Startup;
using Swim.Node.Web;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim ui</c>, which serves the dashboard on the loopback address and calls the cluster with the user's token. The URL has a
/// random, secret path, which keeps out other users of the machine and requests from other websites.
/// </summary>
internal static class UiCommand
{
    public static Command Create(CommandRunner runner)
    {
        var port = new Option<int?>("--port")
        {
            Description = "Port on 127.0.0.1. Default: any free port.",
            HelpName = "PORT",
            CustomParser = static given => WholeNumber.Read(given),
        };
        var allowChangesOption =
            new Option<bool>("--allow-changes") { Description = "Enables actions. By default, the dashboard is read-only." };
        var command = new Command("ui", "Serves the dashboard to a browser on this machine, until Ctrl-C.") { port, allowChangesOption };
        command.SetAction((parsed, cancel) => runner.RunAsync(
            parsed, isLongRunning: true,
            (run, deadline) => ServeAsync(run, parsed.GetValue(port) ?? 0, parsed.GetValue(allowChangesOption), deadline), cancel));
        return command;
    }

    private static async Task<int> ServeAsync(CommandRun run, int port, bool allowChanges, CancellationToken stopping)
    {
        if (port is < 0 or > ushort.MaxValue) throw new BadInputException($"--port {port} is not a port: give 1 to 65535.");
        await run.WaitForReplyAsync(run.Client.StatusAsync(stopping)).ConfigureAwait(false);
        var root = $"/{RandomNumberGenerator.GetHexString(32, lowercase: true)}";
        using var app = Build(run, root, port, allowChanges, stopping);
        try
        {
            await app.StartAsync(stopping).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException or System.Net.Sockets.SocketException)
        {
            throw new BadInputException(
                $"--port {port} cannot be used: {exception.GetBaseException().Message}. Leave it out for any free port.");
        }

        var url = $"{app.Urls.First()}{root}/";
        await run.Terminal.Out.WriteLineAsync(run.IsJson ? new JsonObject { ["url"] = url }.ToJsonString() : url).ConfigureAwait(false);
        await run.Terminal.Out.FlushAsync(stopping).ConfigureAwait(false);
        await Task.Delay(Timeout.Infinite, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCode.Ok;
    }

    private static WebApplication Build(CommandRun run, string root, int port, bool allowChanges, CancellationToken stopping)
    {
        var builder = WebHosting.Create();
        builder.Services.AddRoutingCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        var app = builder.Build();
        app.Use(HttpFailures.InvokeAsync);
        var group = app.MapGroup(root);
        foreach (var route in new WebSite(http => Task.FromResult<Visitor?>(CreateVisitor(http))).Routes) route.Map(group);
        group.MapGet("/v1/workflows/{id}", http => WriteWorkflowAsync(http, CreateVisitor(http)));
        return app;

        Visitor CreateVisitor(HttpContext http)
        {
            var token = Credential.Of(run.Options)?.Token;
            var (name, grants) = token is null ? (Environment.UserName, Grants.All) : (token.Name, Grants.Of(token.Grants));
            var invoker = new UiInvoker(run.Client, allowChanges, http.RequestAborted);
            return new Visitor(invoker, name, grants, () => run.Terminal.Clock.GetUtcNow().ToUnixTimeMilliseconds(), stopping)
            {
                IsReadOnly = !allowChanges,
            };
        }
    }

    private static async Task WriteWorkflowAsync(HttpContext http, Visitor visitor)
    {
        var request = new V1.GetWorkflowRequest
        {
            WorkflowId = $"{http.Request.RouteValues["id"]}",
            Namespace = $"{http.Request.Query["namespace"]}",
        };
        await ProtoJson.WriteAsync(http, await visitor.Workflows.GetWorkflowAsync(request).ConfigureAwait(false)).ConfigureAwait(false);
    }
}
