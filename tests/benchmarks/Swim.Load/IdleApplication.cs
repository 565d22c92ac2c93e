using System.Diagnostics;
using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node;

namespace Swim.Load;

/// <summary>
/// An empty web application, with a node if it is given a directory. It prints "ready" once it has started. For each line of its input it
/// runs one job, and prints the milliseconds that this took.
/// </summary>
internal static class IdleApplication
{
    public static async Task RunAsync(string? directory)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        if (directory is not null) AddNode(builder.Services, directory);
        await using var web = builder.Build();
        web.Urls.Add("http://127.0.0.1:0");
        web.MapGet("/", static () => "Hello");
        await web.StartAsync();
        Console.WriteLine("ready");
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is not null)
        {
            var clock = Stopwatch.StartNew();
            await RunJobAsync(web.Services);
            Console.WriteLine(clock.Elapsed.TotalMilliseconds.ToString(CultureInfo.InvariantCulture));
        }

        await web.StopAsync();
    }

    // This is a method of its own, so that the application without a node loads none of its assemblies.
    private static void AddNode(IServiceCollection services, string directory) =>
        services.AddSwimNode(node => (node.Data, node.GrpcPort) = (directory, 0)).AddTask("load:noop", static () => Task.FromResult(1));

    private static async Task RunJobAsync(IServiceProvider services)
    {
        var request = new V1.SubmitWorkflowRequest { Document = """{"tasks":[{"id":"a","tool":"load:noop"}]}""" };
        var ended = await services.GetRequiredService<SwimClient>().RunAsync(request);
        if (ended.State != V1.WorkflowState.Succeeded) throw new InvalidOperationException($"The job ended as {ended.State}.");
    }
}
