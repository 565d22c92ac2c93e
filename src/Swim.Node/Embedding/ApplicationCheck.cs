using Grpc.Core;
using Swim.Client.Handlers;
using Swim.Client.Jobs;
using Swim.Core.Workflows;
using Swim.Node.Configuration;
using Swim.Node.Grpc;

namespace Swim.Node.Embedding;

/// <summary>Validates an application's handlers and declared schedules at startup, before its node joins the cluster.</summary>
internal static class ApplicationCheck
{
    /// <exception cref="InvalidOperationException">A handler or schedule is invalid. The message lists all errors.</exception>
    public static async Task RunAsync(HandlerTable handlers, DeclaredSchedules schedules, Func<NodeOptions> options, TimeProvider time)
    {
        await handlers.CheckAsync().ConfigureAwait(false);
        schedules.Check(request => FindScheduleError(request, options().Forgetting.Grace, time.GetUtcNow()));
    }

    /// <summary>Returns why a node would reject the timing or labels of a schedule, or null.</summary>
    public static string? FindScheduleError(V1.CreateScheduleRequest request, TimeSpan grace, DateTimeOffset now)
    {
        try
        {
            ScheduleMapping.TimingOf(request, grace, now.ToUnixTimeMilliseconds());
            return RunLabels.FaultOf(request.Labels);
        }
        catch (RpcException rejection)
        {
            return rejection.Status.Detail.Replace(
                "with --zone (time_zone in the API)", "as Zone of the options", StringComparison.Ordinal);
        }
    }
}
