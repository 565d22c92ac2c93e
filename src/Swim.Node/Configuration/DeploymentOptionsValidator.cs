using System.Net;

namespace Swim.Node.Configuration;

/// <summary>Validates the options for deployments in which a platform such as Kubernetes starts and replaces identical instances.</summary>
internal static class DeploymentOptionsValidator
{
    /// <summary>The upper limit for each of the timeouts that this class validates.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromDays(1);

    public static IEnumerable<string> Validate(NodeOptions options)
    {
        if (options.InitialMembers is { } count)
        {
            if (count < 1 || count > options.Membership.MembersMax)
                yield return $"--initial-members {count} is out of range: give 1 to {options.Membership.MembersMax}.";
            if (options.Bootstrap && options is not { Discovery: not null, Seeds.Count: 0 })
                yield return "--initial-members waits for other members, and --bootstrap does not: leave out --bootstrap.";
            if (count > 1 && options.Seeds.Count == 0 && options.Join is null
                && !File.Exists(new SecurityFiles(options.DataDirectory).Joined))
                yield return $"--initial-members {count} needs --seeds, to find the others.";
        }

        if (options is { Ephemeral: true, NoPorts: true })
        {
            yield return "With --no-ports, an ephemeral node has no member to transfer its jobs to, so it would lose them at every "
                + "restart. Remove --ephemeral, and put --data on a persistent volume.";
        }

        if (options.Ephemeral && options.Advertise is { } host && !IPAddress.TryParse(host, out _))
            yield return $"--ephemeral needs an IP address in --advertise, not '{host}': the others look for it among the addresses of --seeds.";
        if (options.RemoveDeadAfter < TimeSpan.FromSeconds(1) || options.RemoveDeadAfter > TimeMax)
            yield return "--remove-dead-after is out of range: give 1s to 24h.";
        if (options.LeaveTimeout < TimeSpan.FromSeconds(1) || options.LeaveTimeout > TimeMax)
            yield return "--leave-timeout is out of range: give 1s to 24h.";
        if (options.LockWait < TimeSpan.Zero || options.LockWait > TimeMax) yield return "--lock-wait is out of range: give 0s to 24h.";
        if (options.DrainTimeout < TimeSpan.Zero || options.DrainTimeout > TimeMax)
            yield return "--drain-timeout is out of range: give 0s to 24h.";
    }
}
