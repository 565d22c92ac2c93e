using System.Collections.Concurrent;
using System.Reflection;
using Hangfire.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Hangfire.Migration;

namespace Swim.Hangfire.Startup;

/// <summary>Remembers the filters that may need Hangfire's storage. In a dry run, it logs each filter that may not work.</summary>
internal sealed class FilterReport(HangfireJobsOptions options, MigrationPlan plan, IServiceProvider services, ILoggerFactory loggers)
{
    private const int FiltersMax = 100, MethodsMax = 10_000;

    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);
    private readonly ConcurrentDictionary<(Type, MethodInfo), bool> _inspectedMethods = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<Type, FilterNeed> _reported = [];
    private bool _hasInspectedApplication;

    /// <summary>Gets the names of the filters that may keep data in Hangfire's storage, or null if none has been found.</summary>
    public string? StorageUsers
    {
        get
        {
            lock (_lock)
            {
                var names = _reported.Where(static filter => filter.Value is FilterNeed.Unknown or FilterNeed.Storage)
                    .Select(static filter => NameOf(filter.Key));
                return string.Join(", ", names.Order(StringComparer.Ordinal)) is { Length: > 0 } list ? list : null;
            }
        }
    }

    private IJobFilterProvider Provider => services.GetService<IJobFilterProvider>() ?? JobFilterProviders.Providers;

    /// <summary>Reports the global filters and the attributes of the allowed types. A later call only waits for the first.</summary>
    public void InspectApplication()
    {
        lock (_lock)
        {
            if (_hasInspectedApplication) return;
            _hasInspectedApplication = true;
            // Hangfire's static clients use the static providers, even if the application has registered another provider.
            Report(FilterSearch.InProvider(JobFilterProviders.Providers).Concat(FilterSearch.InProvider(Provider)));
            Report(FilterSearch.InAttributes(options.Assemblies, options.Types));
        }
    }

    /// <summary>Reports the filters of a stored job, which include those that a provider adds only to some jobs.</summary>
    public void Inspect(Job job)
    {
        if (_inspectedMethods.Count >= MethodsMax || !_inspectedMethods.TryAdd((job.Type, job.Method), true)) return;
        var filters = FilterSearch.OfJob(Provider, job);
        lock (_lock) Report(filters);
    }

    private static string NameOf(Type filter) => (filter.IsGenericType ? filter.GetGenericTypeDefinition() : filter).FullName!;

    private void Report(IEnumerable<FilterUse> uses)
    {
        foreach (var (filter, place) in uses.DistinctBy(static use => use.Type))
        {
            var need = KnownFilters.NeedOf(filter);
            if (need == FilterNeed.Nothing || (need == FilterNeed.Unknown && IsTrusted(filter))) continue;
            if (_reported.Count == FiltersMax || !_reported.TryAdd(filter, need)) continue;
            // These extensions work while there is a storage, and the events that concern its removal name them.
            if (plan.Import.DryRun && need != FilterNeed.Storage)
                HangfireLog.FilterUnverified(_log, NameOf(filter), place, AdviceFor(need));
        }
    }

    private bool IsTrusted(Type filter) =>
        options.TrustedFilters.Contains(NameOf(filter)) || options.TrustedFilters.Contains(filter.Name.Split('`')[0]);

    private static string AdviceFor(FilterNeed need) => need switch
    {
        FilterNeed.Server => "It needs Hangfire's own server, and doesn't work on Swim. Remove it",
        FilterNeed.JobsInStorage => "It works only on jobs in Hangfire's own storage. Remove it",
        _ => "It fails if it elects a custom state. If it uses its own locks, sets, hashes, lists or counters, keep Hangfire's storage "
            + "configured. If it does neither, call TrustFilter",
    };
}
