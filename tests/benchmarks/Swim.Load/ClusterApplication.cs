using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Node;

namespace Swim.Load;

/// <summary>A web application with a node and default settings, for the cluster benchmark. It also reports the node's metrics.</summary>
internal static class ClusterApplication
{
    public static async Task RunAsync(string directory, string[] seeds)
    {
        using var meter = new NodeMeter();
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort, node.Seeds) = (directory, 0, seeds))
            .AddTasks<JobLoad.Handlers>().AddTasks<Sequences.Counter>().AddWorkflows<Sequences>();
        await using var web = builder.Build();
        web.Urls.Add("http://127.0.0.1:0");
        await web.StartAsync();
        var client = web.Services.GetRequiredService<SwimClient>();
        var address = web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0];
        await Rounds.ServeAsync(
            $"{address}", (work, number) => JobLoad.Start(client, work, number) ?? Sequences.RunAsync(client, work, number), meter.ToJson);
        await web.StopAsync();
    }
}
