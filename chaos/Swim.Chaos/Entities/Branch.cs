using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Node;

namespace Swim.Chaos;

/// <summary>
/// An application with an embedded node. It runs the version of the accounts that <c>ACCOUNT_VERSION</c> names, and also
/// <see cref="Errands"/> if those have a ledger.
/// </summary>
internal sealed class Branch
{
    /// <summary>Takes flags and reports readiness as <c>swim node</c> does, so that the same scripts can start and stop it.</summary>
    public static async Task ServeAsync(string[] flags)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddEnvironmentVariables();
        foreach (var flag in flags.Chunk(2))
            builder.Configuration[$"Swim:Node:{flag[0].Replace("-", "", StringComparison.Ordinal)}"] = flag[1];
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace)
            .AddSimpleConsole(static format => (format.SingleLine, format.TimestampFormat) = (true, "HH:mm:ss.fff "));
        var swim = builder.Services.AddSwimNode().AddWorkflows<Transfer>();
        if (Environment.GetEnvironmentVariable("ACCOUNT_VERSION") == "2")
            swim.AddWorkflows<NewAccount>().AddWorkflows<NewWallet>().AddTasks<Branch>();
        else
            swim.AddWorkflows<OldAccount>().AddWorkflows<OldWallet>();
        if (builder.Configuration[Errands.LedgerVariable] is not null) swim.AddTasks<Errands>();
        using var host = builder.Build();
        await host.StartAsync().ConfigureAwait(false);
        Console.WriteLine($"ready grpc={host.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0]}");
        await host.WaitForShutdownAsync().ConfigureAwait(false);
    }

    [SwimTask("branch:audit")]
    [SuppressMessage("Performance", "CA1822", Justification = "An application's handlers are methods of a service.")]
    public int Audit(int audits) => audits + 1;
}
