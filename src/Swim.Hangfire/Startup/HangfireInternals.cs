using System.Reflection;
using Hangfire;
using Hangfire.Common;
using Hangfire.Server;
using Hangfire.States;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Startup;

/// <summary>Checks the two internals of Hangfire that running a job depends on. A later version of Hangfire may change them.</summary>
internal static class HangfireInternals
{
    /// <summary>The item that the performer adds when a server filter cancels the job.</summary>
    public const string CancelledItem = "X_HF_Canceled";

    public static string Version => typeof(JobStorage).Assembly.GetName().Version!.ToString(3);

    private static bool CanCreateProcessingState => typeof(ProcessingState).GetConstructor(
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic, [typeof(string), typeof(string)]) is not null;

    /// <summary>A job for asking Hangfire's components about jobs in general. It is never run.</summary>
    public static Job Probe { get; } = new(typeof(object).GetMethod(nameof(ToString))!);

    public static bool AreKnown(SwimStorage storage) => CanCreateProcessingState && MarksCancelledJobs(storage);

    // Returns whether Hangfire marks a job that a server filter has cancelled with the item that an attempt looks for.
    private static bool MarksCancelledJobs(SwimStorage storage)
    {
        using var connection = new SwimConnection(storage);
        var job = new BackgroundJob("probe", Probe, DateTime.UtcNow);
        var context = new PerformContext(storage, connection, job, new JobCancellationToken(false));
        new BackgroundJobPerformer(new JobFilterCollection { new CancellingFilter() }, new JobActivator()).Perform(context);
        return context.Items.ContainsKey(CancelledItem);
    }

    private sealed class CancellingFilter : IServerFilter
    {
        public void OnPerforming(PerformingContext context) => context.Canceled = true;

        public void OnPerformed(PerformedContext context)
        {
        }
    }
}
