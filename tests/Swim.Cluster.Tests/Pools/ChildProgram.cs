using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;

namespace Swim.Cluster.Tests.Pools;

/// <summary>
/// This assembly as a program that nodes start: <c>worker</c> with one slot, <c>shared</c> with two, or <c>mcp</c> for
/// <see cref="TestTools"/>.
/// </summary>
internal static class ChildProgram
{
    public static string Location => typeof(ChildProgram).Assembly.Location;

    public static async Task Main(string[] args)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        if (args is ["mcp"]) builder.Services.AddMcpServer().WithStdioServerTransport().WithTools(new TestTools());
        else AddTasks(builder.Services.AddSwimWorker().Configure(options => options.Slots = args is ["shared"] ? 2 : 1));
        await builder.Build().RunAsync();
    }

    private static void AddTasks(SwimBuilder swim) => swim
        .AddTask("p:id", static () => Environment.ProcessId)
        .AddTask("p:spawn", static () => Process.Start("sleep", "300").Id)
        .AddTask("p:hold", HoldAsync, timeout: "5m")
        .AddTask("p:crash", static () => Process.GetCurrentProcess().Kill())
        .AddTask("p:hang", static () => Thread.Sleep(Timeout.Infinite), timeout: "2s");

    // Until the test makes the file.
    private static async Task<int> HoldAsync(CancellationToken stop)
    {
        Console.WriteLine($"holding {Environment.GetEnvironmentVariable("COLOUR")}");
        while (!File.Exists("go")) await Task.Delay(20, stop);
        return Environment.ProcessId;
    }
}
