using System.Reflection;
using Hangfire;
using Hangfire.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Startup;

/// <summary>Finds unsupported uses of Hangfire at startup, before they can fail a job.</summary>
internal sealed class StartupChecks(IServiceCollection registrations)
{
    // These extensions keep their own sets, hashes or locks in the storage.
    private static readonly string[] Extensions =
        ["Hangfire.Console", "Hangfire.Pro", "Hangfire.Throttling", "Hangfire.Tags", "Hangfire.MaximumConcurrentExecutions"];

    public static bool IsFromHangfire(Assembly assembly) => assembly.GetName().Name is "Hangfire.NetCore" or "Hangfire.AspNetCore";

    public static void CheckFilters()
    {
        var extension = GlobalJobFilters.Filters.Select(static filter => filter.Instance.GetType().Assembly.GetName().Name)
            .FirstOrDefault(Extensions.Contains);
        if (extension is not null)
            throw new UnsupportedException($"{extension}, which keeps its own data in Hangfire's storage", "Remove it from AddHangfire.");
    }

    public void CheckOrder()
    {
        if (registrations.Count(static service => service.ServiceType == typeof(IGlobalConfiguration)) > 1)
            throw new InvalidOperationException("Call AddHangfire before AddHangfireJobs, so that Swim can replace its storage.");
    }

    public void Run(IServiceProvider services, bool isHangfireInCharge)
    {
        CheckOrder();
        if (isHangfireInCharge) return;
        if (registrations.Any(IsServer)) throw SwimStorage.NoServers();
        if (services.GetServices<IBackgroundProcess>().FirstOrDefault() is { } process)
            throw new UnsupportedException($"background processes, such as {process.GetType().Name}", "Convert it to a BackgroundService.");
        CheckFilters();
    }

    private static bool IsServer(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService) && !service.IsKeyedService
        && (service.ImplementationType ?? service.ImplementationFactory?.Method.ReturnType) is { } type && IsFromHangfire(type.Assembly);
}
