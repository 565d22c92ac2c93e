using System.Reflection;
using Hangfire;
using Hangfire.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Startup;

/// <summary>Finds unsupported uses of Hangfire at startup, before they can fail a job.</summary>
internal sealed class StartupChecks(IServiceCollection registrations, HangfireJobsOptions options)
{
    private const string InTests =
        "In a test host that sets up Hangfire itself, call services.RemoveHangfireJobs() in ConfigureTestServices to turn the adapter off.";

    private const string RemoveTags = "Remove the extension. If this process never creates jobs, you can call "
        + $"TrustFilter(\"{KnownFilters.Tags}\") instead.";

    public static bool IsFromHangfire(Assembly assembly) => assembly.GetName().Name is "Hangfire.NetCore" or "Hangfire.AspNetCore";

    public void CheckOrder()
    {
        if (registrations.Count(static service => service.ServiceType == typeof(IGlobalConfiguration)) > 1)
            throw new InvalidOperationException($"Call AddHangfire before AddHangfireJobs, which replaces its storage. {InTests}");
    }

    public void CheckNoServer()
    {
        if (registrations.Any(IsServer)) throw new NotSupportedException($"{SwimStorage.NoServers().Message} {InTests}");
    }

    /// <summary>Returns the reasons why the application can't run on Swim, apart from the server that a dry run still needs.</summary>
    public IEnumerable<UnsupportedException> FindProblems(IServiceProvider services, bool hasStorage)
    {
        foreach (var process in services.GetServices<IBackgroundProcess>())
            yield return new($"background processes, such as {process.GetType().Name}", "Convert it to a BackgroundService.");

        var filters = GlobalJobFilters.Filters.Select(static filter => filter.Instance.GetType()).Concat(ServerAttributes())
            .DistinctBy(KnownFilters.ExtensionOf);
        foreach (var (extension, need) in filters.Select(static filter => (KnownFilters.ExtensionOf(filter), KnownFilters.NeedOf(filter))))
        {
            if (need == FilterNeed.Server) yield return new($"{extension}, which needs Hangfire's own server", "Remove the extension.");
            if (need == FilterNeed.JobsInStorage && !options.TrustedFilters.Contains(KnownFilters.Tags))
                yield return new($"{extension}, which works only on jobs in Hangfire's own storage", RemoveTags);
            if (need != FilterNeed.Storage || hasStorage) continue;
            yield return new(
                $"{extension} without a Hangfire storage, in which it keeps its data",
                "Configure a storage in AddHangfire, or remove the extension.");
        }

        if (options.Servers.Count > 0 && !HangfireInternals.AreKnown(services.GetRequiredService<SwimStorage>()))
            yield return new($"Hangfire {HangfireInternals.Version}, whose internals have changed", "Use Hangfire 1.8.25, or update Swim.");
    }

    // Without its extension's server, such an attribute could be ignored silently. Only assemblies that can contain one are searched.
    private IEnumerable<Type> ServerAttributes() => FilterSearch.InAttributes(options.Assemblies.Where(UsesServerExtension), options.Types)
        .Select(static use => use.Type).Where(static filter => KnownFilters.NeedsServer(KnownFilters.ExtensionOf(filter)));

    private static bool UsesServerExtension(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Any(static reference => KnownFilters.NeedsServer(reference.Name));

    private static bool IsServer(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService) && !service.IsKeyedService
        && (service.ImplementationType ?? service.ImplementationFactory?.Method.ReturnType) is { } type && IsFromHangfire(type.Assembly);
}
