using Hangfire;
using Hangfire.Client;
using Hangfire.Common;
using Hangfire.Server;
using Hangfire.States;

namespace Swim.Hangfire.Startup;

/// <summary>Tells what a filter or a filter provider needs, as far as that is known from its type.</summary>
internal static class KnownFilters
{
    public const string Tags = "Hangfire.Tags";

    private static readonly Type[] FilterInterfaces =
    [
        typeof(IClientFilter), typeof(IClientExceptionFilter), typeof(IServerFilter), typeof(IServerExceptionFilter),
        typeof(IElectStateFilter), typeof(IApplyStateFilter),
    ];

    /// <summary>Returns the name of a filter's assembly, or "Hangfire.Tags" for any fork or copy of that extension.</summary>
    public static string? ExtensionOf(Type filter) =>
        $"{filter.Namespace}.".StartsWith($"{Tags}.", StringComparison.Ordinal) ? Tags : filter.Assembly.GetName().Name;

    /// <summary>Returns whether a filter elects states with code other than Hangfire's.</summary>
    public static bool HasCustomElection(IElectStateFilter filter) => !IsBuiltIn(filter.GetType())
        && !IsBuiltIn(filter.GetType().GetInterfaceMap(typeof(IElectStateFilter)).TargetMethods[0].DeclaringType!);

    public static bool NeedsServer(string? extension) => extension is "Hangfire.Pro" or "Hangfire.Throttling";

    public static FilterNeed NeedOf(Type filter) => ExtensionOf(filter) switch
    {
        var extension when NeedsServer(extension) => FilterNeed.Server,
        Tags or "FaceIT.Hangfire.Tags" => FilterNeed.JobsInStorage,
        "Hangfire.Console" or "Hangfire.MaximumConcurrentExecutions" => FilterNeed.Storage,
        "OpenTelemetry.Instrumentation.Hangfire" or "Sentry.Hangfire" => FilterNeed.Nothing,
        _ => RunsOnlyHangfireCode(filter) ? FilterNeed.Nothing : FilterNeed.Unknown,
    };

    // This includes a subclass that only presets a built-in filter, such as an attribute that names a queue.
    private static bool RunsOnlyHangfireCode(Type filter) => IsBuiltIn(filter)
        || (!filter.IsAssignableTo(typeof(IJobFilterProvider))
            && FilterInterfaces.Where(filter.IsAssignableTo).SelectMany(contract => filter.GetInterfaceMap(contract).TargetMethods)
                .All(static method => IsBuiltIn(method.DeclaringType!)));

    private static bool IsBuiltIn(Type type) => type.Assembly == typeof(JobStorage).Assembly;
}

internal enum FilterNeed
{
    Nothing,

    /// <summary>The filter runs code that the adapter doesn't know.</summary>
    Unknown,

    /// <summary>The filter keeps locks, sets or hashes in Hangfire's storage.</summary>
    Storage,

    /// <summary>The filter depends on the states or background processes of Hangfire's own server.</summary>
    Server,

    /// <summary>The filter depends on the very storage instance that the application configured, and on its transactions.</summary>
    JobsInStorage,
}
