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

    /// <summary>
    /// Throws if the shutdown would have less time than the settings ask for, or than an ephemeral node needs. A node setting that asks for
    /// less time is harmless, so it only causes a warning.
    /// </summary>
    public static void Check(NodeOptions node, HostOptions host, SwimWorkerOptions worker, DeploymentLog log)
    {
        var (defaults, errors) = (new NodeOptions(), new List<string>());
        var shutdown = host.ShutdownTimeout == Timeout.InfiniteTimeSpan ? DeploymentOptionsValidator.TimeMax : host.ShutdownTimeout;
        Compare("Swim:Node:DrainTimeout", node.DrainTimeout, defaults.DrainTimeout, "SwimWorkerOptions.DrainTimeout", worker.DrainTimeout);
        Compare("Swim:Node:LeaveTimeout", node.LeaveTimeout, defaults.LeaveTimeout, "HostOptions.ShutdownTimeout", shutdown);
        if (node.Ephemeral && worker.DrainTimeout > PlatformShutdown.LongestDrainWithin(shutdown))
        {
            errors.Add($"HostOptions.ShutdownTimeout ({shutdown}) leaves this ephemeral node no time to transfer its jobs after "
                + $"SwimWorkerOptions.DrainTimeout ({worker.DrainTimeout}). Raise the former, or lower the latter.");
        }

        if (errors.Count > 0) throw EmbeddedSettings.Rejection(errors);

        void Compare(string setting, TimeSpan wanted, TimeSpan byDefault, string replacement, TimeSpan effective)
        {
            if (wanted == byDefault || wanted == effective) return;
            if (wanted < effective) log.SettingIgnored(setting, replacement);
            else errors.Add($"{setting} has no effect in an application, which waits only {effective}. Set {replacement} instead.");
        }
    }
}
