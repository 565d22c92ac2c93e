using Microsoft.Extensions.Logging;

namespace Swim.Node.Observability;

/// <summary>The log events about history files, which archive finished workflows, and about disk space, recovery and restores.</summary>
internal sealed partial class HistoryLog(ILogger logger)
{
    [LoggerMessage(1050, LogLevel.Warning, "A history file could not be written, read or deleted. The node tries again later: {Reason}")]
    public partial void Failed(string reason);

    [LoggerMessage(1051, LogLevel.Error, "The history file {File} is damaged. What can be read moves to another file. Check the disk")]
    public partial void Damaged(string file);

    [LoggerMessage(1052, LogLevel.Warning, "{Count} ended workflows of bucket {Bucket} cannot be read. Other owners restore them")]
    public partial void Lost(int count, int bucket);

    [LoggerMessage(1053, LogLevel.Error, "The disk has only {FreeMib} MiB left: new workflows are refused. Delete ended ones, lower the "
        + "retention, or add space")]
    public partial void DiskShort(long freeMib);

    [LoggerMessage(1054, LogLevel.Information, "The disk has {FreeMib} MiB left: new workflows are accepted again")]
    public partial void DiskHasRoom(long freeMib);

    [LoggerMessage(1055, LogLevel.Warning, "The file 'identity' was missing or cut. The node has taken its ID from its log. If this "
        + "directory is a copy of another node's, stop this node and give it an empty one")]
    public partial void IdentityRecovered();

    [LoggerMessage(1056, LogLevel.Error,
        "Some ended workflows in {File} cannot be read, and no other node stores them. Until they are gone, "
        + "backups need --skip-unreadable. To give them up now, stop the node and run 'swim log drop-unreadable'")]
    public partial void Unreadable(string file);

    [LoggerMessage(1057, LogLevel.Information, "{Count} unreadable workflows of bucket {Bucket} have expired")]
    public partial void Expired(int count, int bucket);

    [LoggerMessage(1058, LogLevel.Error, "{Count} ended workflows of bucket {Bucket} cannot be read, and no other owner is known to have "
        + "them. They were given up so that the others can copy the bucket. Their keys are free unless an owner restores them")]
    public partial void GivenUp(int count, int bucket);

    [LoggerMessage(1059, LogLevel.Warning, "{Count} ended workflows of the damaged buckets were found again in the history files. Some "
        + "may have been deleted or retried since they were written there")]
    public partial void IndexRebuilt(long count);

    [LoggerMessage(1060, LogLevel.Warning, "The cluster was restored and is paused: no task starts until 'swim cluster resume'")]
    public partial void ClusterPaused();

    [LoggerMessage(1061, LogLevel.Information, "The cluster is resumed")]
    public partial void ClusterResumed();

    [LoggerMessage(1062, LogLevel.Warning, "Copying has stopped at bucket {Bucket}: workflows take {HeldMib} of {MemoryMib} MiB and cannot "
        + "go to the disk. The other owners keep their copies, and this node does not settle. Give it more memory")]
    public partial void CopyLacksMemory(int bucket, long heldMib, long memoryMib);
}
