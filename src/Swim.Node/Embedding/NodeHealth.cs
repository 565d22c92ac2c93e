using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Node.Configuration;
using Swim.Node.Serving;

namespace Swim.Node.Embedding;

/// <summary>
/// Computes the health check result of a running node. A problem elsewhere in the cluster is reported only as degraded, because a load
/// balancer would otherwise drop the surviving nodes too.
/// </summary>
internal static class NodeHealth
{
    private const string PausedMessage = "The cluster was restored and is paused: no task starts until 'swim cluster resume'.";
    private const string AwaitsPartnerMessage = "The node has just started, and is still copying the work of the other member.";
    private const string OldLevelMessage = "All members are upgraded, but some fixes apply only at the new language level. "
        + "Run 'swim level raise' once you no longer need to be able to downgrade.";
    private const string DiskFillingMessage = "Finished work is filling the disk, and new work will be rejected when it is full. "
        + "Retry or delete failed runs ('swim bulk delete'), set Retention or FailedRetention, or add space.";

    public static HealthCheckResult Of(NodeParts node)
    {
        var unhealthyReason = node.Options.UsesRollingUpdates ? node.NotSettledReason : node.NotReadyReason;
        if (unhealthyReason is not null) return HealthCheckResult.Unhealthy(SettingNames.ReplaceFlags(unhealthyReason));
        if (node.State.AwaitsPartner) return HealthCheckResult.Unhealthy(AwaitsPartnerMessage);
        string?[] problems =
        [
            node.State.IsClusterPaused ? PausedMessage : null,
            node.State.CanRaiseLevel ? OldLevelMessage : null,
            node.Membership.Links.Problem,
            node.Membership.Discovery?.Problem is { } problem ? SettingNames.ReplaceFlags(problem) : null,
            node.Options.StorageProblem is { } storage ? SettingNames.ReplaceFlags(storage) : null,
            node.State.OverloadReason is { } overload ? SettingNames.ReplaceFlags(overload) : null,
            node.State.IsDiskFilling ? DiskFillingMessage : null,
            node.State.DegradedReason,
            node.State.HeldWork,
            node.State.MethodTrouble,
        ];
        var text = string.Join(' ', problems.OfType<string>());
        return text.Length == 0 ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded(text);
    }
}
