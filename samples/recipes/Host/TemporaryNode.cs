using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Node;

namespace Recipes;

/// <summary>Runs a real node on free ports, and deletes its data afterwards. Your application keeps that directory.</summary>
internal static class TemporaryNode
{
    public static async Task RunAsync(Action<SwimBuilder> add, Func<SwimClient, Outside, Task> use, Outside outside)
    {
        var data = Directory.CreateTempSubdirectory("swim-recipes-");
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Error);
        add(builder.Services.AddSingleton(outside).AddSingleton(new DataFolder(data.FullName)).AddSwimNode(node =>
        {
            node.Data = Path.Combine(data.FullName, "swim");
            node.GrpcPort = 0;
            node.Node = options => options with { AllowUnsafeStorage = true };
        }));

        using var host = builder.Build();
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        try
        {
            await host.StartAsync();
            await use(host.Services.GetRequiredService<SwimClient>(), outside).WaitAsync(stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            outside.Say("Stopped.");
        }
        finally
        {
            await host.StopAsync();
            data.Delete(recursive: true);
        }
    }
}
