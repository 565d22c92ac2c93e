using Swim.Core.Contract;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>What is refused while this node's disk is full.</summary>
internal static class DiskFull
{
    private const string Code = "DISK_FULL";

    /// <summary>For who asked this node itself to write.</summary>
    public static readonly Refused TakesNothing = new(RefusalReason.ResourceExhausted, Code, "This node's disk is full; it accepts no writes. Free some space, or use another node.");

    /// <summary>For a node that passed a command on: it asks the next owner.</summary>
    public static readonly Refused AskAnother = new(RefusalReason.Unavailable, Code, "This node's disk is full; it accepts no writes. Free some space, or use another node.");

    /// <summary>For who asks of something that changed when the log had no room any more.</summary>
    public static readonly Refused CannotSay = new(RefusalReason.Unavailable, Code, "This node's disk is full; it does not know the latest state of this workflow. Free some space, or use another node.");

    /// <summary>Why an owner does not serve the command; null where it does. A list names the buckets that are missing.</summary>
    public static Refused? WhyNot(ReplicaCall call, Command command) => command switch
    {
        { IsRead: false } => AskAnother,
        BucketCommand read when !call.MayTell(read.Bucket) => CannotSay,
        _ => null,
    };
}
