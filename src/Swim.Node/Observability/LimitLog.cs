using Microsoft.Extensions.Logging;

namespace Swim.Node.Observability;

/// <summary>The log events about stalls, quarantined workflows, memory limits and rate limits.</summary>
internal sealed partial class LimitLog(ILogger logger)
{
    /// <summary>
    /// One of the node's processing loops is hanging. <see href="docs/operations/troubleshooting.md#a-node-hangs">Find the cause</see>.
    /// </summary>
    [LoggerMessage(1040, LogLevel.Critical, "The {Loop} loop has stood still for {Seconds} s, {Where}. Other nodes take over")]
    public partial void Stalled(string loop, long seconds, string where);

    /// <summary>The node has recovered from a hang. Check whether the machine is overloaded.</summary>
    [LoggerMessage(1041, LogLevel.Warning, "The node is making progress again")]
    public partial void Moves();

    /// <summary>The disk or the thread pool <see href="docs/operations/troubleshooting.md#a-node-hangs">isn't responding</see>.</summary>
    [LoggerMessage(1176, LogLevel.Critical, "{Reason} Any other nodes take over until this one recovers")]
    public partial void ResourceStalled(string reason);

    /// <summary>The node was processing this workflow or schedule when it hung or failed. Report it as a bug.</summary>
    [LoggerMessage(1042, LogLevel.Error, "The node was stopped by {Subject}. {Next}")]
    public partial void Blamed(string subject, string next);

    /// <summary>
    /// At startup, a workflow or schedule was quarantined because it has stopped the node twice. <c>swim status</c> shows how to delete it.
    /// </summary>
    [LoggerMessage(1043, LogLevel.Warning, "{Id} has stopped this node twice and is set aside. 'swim status' shows how to delete it")]
    public partial void SetAside(Core.Primitives.WorkflowId id);

    /// <summary>The node can't write its <c>incidents</c> file, so it can't quarantine work that stops it. Check the disk.</summary>
    [LoggerMessage(1044, LogLevel.Warning, "The file 'incidents' cannot be written: {Reason}")]
    public partial void IncidentsNotSaved(string reason);

    /// <summary>The node can't write its <c>rate-starts</c> file, so a restart may reset rate limits. Check the disk.</summary>
    [LoggerMessage(1240, LogLevel.Warning,
        "The file 'rate-starts' can't be written, so a restart may reset rate limits. Check the disk. {Reason}")]
    public partial void RateStartsNotSaved(string reason);

    /// <summary>
    /// The <c>rate-starts</c> file is damaged or unreadable, so rate limits may allow extra attempts for one period. The node replaces the
    /// file.
    /// </summary>
    [LoggerMessage(1241, LogLevel.Warning,
        "The file 'rate-starts' can't be read completely, so rate limits may allow extra attempts for one period. {Reason}")]
    public partial void RateStartsNotRestored(string reason);

    /// <summary>
    /// Memory is full, and the node stores no new workflows.
    /// <see href="docs/operations/troubleshooting.md#memory-is-full">Free memory</see>.
    /// </summary>
    [LoggerMessage(1045, LogLevel.Error, "Workflows take {HeldMib} of {Mib} MiB of memory: this node stores no new ones. If there "
        + "is a backlog, add workers or resume paused pools. Otherwise, delete finished workflows or lower the retention. "
        + "In either case, you can give the node more memory")]
    public partial void MemoryFull(long heldMib, long mib);

    /// <summary>Memory is available, and new workflows are accepted again.</summary>
    [LoggerMessage(1046, LogLevel.Information, "Workflows take {HeldMib} of {Mib} MiB of memory: new ones are accepted again")]
    public partial void MemoryHasRoom(long heldMib, long mib);

    /// <summary>
    /// The node is short of memory or disk space, so
    /// <see href="docs/operations/node.md#when-one-node-runs-out-of-room">the other owners continue without it</see>.
    /// </summary>
    [LoggerMessage(1320, LogLevel.Warning, "This node is short of memory or disk space, so the other owners run its workflows and store "
        + "new ones without it. It catches up when it has room again")]
    public partial void Withdrawn();

    /// <summary>The node has caught up after running out of room, and stores its workflows again.</summary>
    [LoggerMessage(1321, LogLevel.Information, "This node has caught up with the other owners, and stores its workflows again")]
    public partial void Returned();

    /// <summary>
    /// This version of .NET lacks a private member that Swim reads, so a full heap may abort the process. Update Swim, or use a
    /// <see href="docs/operations/systems.md#supported-runtimes">supported runtime</see>.
    /// </summary>
    [LoggerMessage(1036, LogLevel.Warning,
        ".NET {Runtime} lacks a private member that Swim reads (System.AppContext.FirstChanceException), so the guard of the runtime's "
        + "exception counter is off, and a full heap may abort the process. Update Swim, or use a supported version of .NET")]
    public partial void CounterUnguarded(Version runtime);
}
