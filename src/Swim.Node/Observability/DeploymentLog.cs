using Microsoft.Extensions.Logging;

namespace Swim.Node.Observability;

/// <summary>The log events about a node's deployment: its data directory, its settings, and how it finds its cluster.</summary>
internal sealed partial class DeploymentLog(ILogger logger)
{
    /// <summary>
    /// The data directory was empty, so the node started a new cluster. If you expected existing jobs or members, check <c>Data</c> and
    /// <c>Seeds</c>.
    /// </summary>
    [LoggerMessage(1080, LogLevel.Information,
        "This node has started a new cluster, since {Path} had no data. If you expected earlier jobs or other members, "
        + "check that directory and --seeds")]
    public partial void Founded(string path);

    /// <summary>
    /// The node hasn't joined the cluster after 5 seconds. Follow the advice in the message. Logged again when the reason changes.
    /// </summary>
    [LoggerMessage(1081, LogLevel.Warning, "The node has not joined the cluster: {Reason}")]
    public partial void NotJoined(string reason);

    /// <summary>
    /// The node is waiting for another process to release the data directory. Give each instance
    /// <see href="docs/operations/node.md#choose-a-data-directory">its own directory</see>.
    /// </summary>
    [LoggerMessage(1082, LogLevel.Warning, "{Path} is in use by another process. The node waits up to {Seconds} s for it")]
    public partial void WaitsForLock(string path, long seconds);

    /// <summary>
    /// The node couldn't start after waiting for its data directory, so the application is stopping. Give each instance
    /// <see href="docs/operations/node.md#choose-a-data-directory">its own directory</see>.
    /// </summary>
    [LoggerMessage(1083, LogLevel.Critical, "The node has waited for its directory and cannot start, so the application stops: {Reason}")]
    public partial void NotStarted(string reason, Exception fault);

    /// <summary>
    /// The node can't use the discovery table.
    /// <see href="docs/operations/discovery.md#troubleshoot-discovery">Troubleshoot discovery</see>.
    /// </summary>
    [LoggerMessage(1086, LogLevel.Warning, "{Problem}")]
    public partial void DiscoveryFails(string problem);

    /// <summary>
    /// The node has found a <see href="docs/operations/discovery.md#troubleshoot-discovery">second cluster</see> in the discovery table.
    /// Merge the two, or give one another name.
    /// </summary>
    [LoggerMessage(1413, LogLevel.Warning, "{Problem}")]
    public partial void SecondCluster(string problem);

    /// <summary>The discovery problem is resolved.</summary>
    [LoggerMessage(1087, LogLevel.Information, "Discovery has no problem any more")]
    public partial void DiscoveryWorks();

    /// <summary>
    /// After a restart, the node reached no other member. <b>With two members, jobs that the other one finished can run again.</b> If
    /// other members are up, check the seeds, the discovery database and the network. To make the node wait instead, set
    /// <see href="docs/operations/cluster.md#add-or-restart-an-instance"><c>WaitForPeer</c></see>.
    /// </summary>
    [LoggerMessage(1089, LogLevel.Warning,
        "The node reached no other member after its restart, and continues alone. With two members, jobs that the other one finished "
        + "may run again. To wait for another member instead, set WaitForPeer (--wait-for-peer)")]
    public partial void NoPeerFound();

    /// <summary>
    /// The application is running <see href="docs/operations/troubleshooting.md#generate-openapi-documents-at-build-time">during a
    /// build</see>, so
    /// startup calls go to a temporary node. Skip calls that await a result or enqueue jobs that you need to keep.
    /// </summary>
    [LoggerMessage(1090, LogLevel.Warning,
        "The build is running this application to generate its OpenAPI document. Client calls during startup go to a temporary node, "
        + "which runs no jobs and is then deleted. Skip calls that await a result if the entry assembly is GetDocument.Insider")]
    public partial void UsingBuildNode();

    /// <summary>A node setting has no effect in an application. Use the option that the message names.</summary>
    [LoggerMessage(1180, LogLevel.Warning, "{Setting} has no effect in an application. Set {Replacement} instead")]
    public partial void SettingIgnored(string setting, string replacement);

    /// <summary>
    /// <c>MemoryMib</c> exceeds the memory available to the .NET runtime, so it has no effect. Lower it, or raise the container's or heap's
    /// limit.
    /// </summary>
    [LoggerMessage(1184, LogLevel.Warning,
        "--memory-mib ({MemoryMib}) has no effect, because the .NET runtime can use only {AvailableMib} MiB. Lower the setting, or raise "
        + "the memory limit of the container or heap")]
    public partial void MemoryUnavailable(int memoryMib, long availableMib);

    /// <summary>
    /// The default ports are in use, so a single instance with <c>AddHangfireJobs</c> listens on
    /// <see href="docs/operations/hosts.md#run-a-single-instance-without-ports">free ports</see>.
    /// </summary>
    [LoggerMessage(1189, LogLevel.Warning,
        "The default ports from {DefaultPort} are in use, so this single instance listens on port {GrpcPort} until it restarts. It shares "
        + "no jobs with other instances. To avoid this warning, set Swim:Node:GrpcPort or Swim:Node:NoPorts")]
    public partial void UsingFreePorts(int defaultPort, int grpcPort);

    /// <summary>
    /// This node has reached a node that was serving as a separate cluster with the same name. The
    /// <see href="docs/operations/recovery.md#merge-two-clusters">clusters merge</see>, with all their jobs and schedules. If you didn't
    /// intend that, check <c>Seeds</c> and give each deployment its own <c>Cluster</c> name.
    /// </summary>
    [LoggerMessage(1210, LogLevel.Warning,
        "The node {Name} at {Address} was serving as a separate cluster with the same name. The two clusters are merging, with all their "
        + "jobs and schedules. If that is not intended, check the seeds, and give each deployment its own cluster name")]
    public partial void StrangerJoined(string name, string address);
}
