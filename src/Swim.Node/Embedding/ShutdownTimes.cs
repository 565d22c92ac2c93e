using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Embedding;

/// <summary>Reconciles the shutdown timeouts of the node, its handlers, the application and the hosting platform.</summary>
internal static class ShutdownTimes
{
    /// <summary>The time from the stop signal until the application gives up or the platform kills it.</summary>
    public static TimeSpan Limit(HostOptions host, SwimWorkerOptions worker)
    {
        var hostTimeout = host.ShutdownTimeout == Timeout.InfiniteTimeSpan ? DeploymentOptionsValidator.TimeMax : host.ShutdownTimeout;
        // An operator who raised the host's timeout has probably raised the platform's timeout too.
        if (worker.IsStopTimeoutAssumed && hostTimeout > new HostOptions().ShutdownTimeout) return hostTimeout;
        return worker.PlatformStopTimeout is { } platform && platform < hostTimeout ? platform : hostTimeout;
    }

    public static void WarnOfConflicts(NodeOptions node, HostOptions host, SwimWorkerOptions worker, DeploymentLog log)
    {
        var defaults = new NodeOptions();
        if (node.DrainTimeout != defaults.DrainTimeout && node.DrainTimeout != worker.DrainTimeout)
            log.SettingIgnored("Swim:Node:DrainTimeout", "SwimWorkerOptions.DrainTimeout");
        if (node.LeaveTimeout != defaults.LeaveTimeout && node.LeaveTimeout != host.ShutdownTimeout)
            log.SettingIgnored("Swim:Node:LeaveTimeout", "HostOptions.ShutdownTimeout");
        if (node.Ephemeral && host.ShutdownTimeout != Timeout.InfiniteTimeSpan
            && worker.DrainTimeout > PlatformShutdown.LongestDrainWithin(host.ShutdownTimeout))
        {
            log.NoTimeToLeave(host.ShutdownTimeout, worker.DrainTimeout);
        }
    }
}
