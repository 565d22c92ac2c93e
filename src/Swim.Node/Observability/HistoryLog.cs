using Microsoft.Extensions.Logging;

namespace Swim.Node.Observability;

/// <summary>The log events about history files, which archive finished workflows, and about disk space, recovery and restores.</summary>
internal sealed partial class HistoryLog(ILogger logger)
{
    /// <summary>
    /// A history file couldn't be written, read or deleted. The node retries later. Check the disk. Logged at most once a minute.
    /// </summary>
    [LoggerMessage(1050, LogLevel.Warning, "A history file could not be written, read or deleted. The node tries again later: {Reason}")]
    public partial void Failed(string reason);

    /// <summary>
    /// A history file is <see href="docs/operations/troubleshooting.md#a-history-file-is-damaged">corrupt</see>. The node moves the
    /// readable part to another file.
    /// </summary>
    [LoggerMessage(1051, LogLevel.Error, "The history file {File} is damaged. What can be read moves to another file. Check the disk")]
    public partial void Damaged(string file);

    /// <summary>
    /// Some finished workflows are <see href="docs/operations/troubleshooting.md#a-history-file-is-damaged">unreadable</see>. The node
    /// copies them from other owners.
    /// </summary>
    [LoggerMessage(1052, LogLevel.Warning, "{Count} ended workflows of bucket {Bucket} cannot be read. Other owners restore them")]
    public partial void Lost(int count, int bucket);

    /// <summary>
    /// The disk is nearly full, and the node stores no new workflows.
    /// <see href="docs/operations/troubleshooting.md#the-disk-is-full">Free disk space</see>.
    /// </summary>
    [LoggerMessage(1053, LogLevel.Error, "The disk has only {FreeMib} MiB left: this node stores no new workflows. Delete finished ones, "
        + "lower the retention, or add space")]
    public partial void DiskShort(long freeMib);

    /// <summary>Disk space is available, and new workflows are accepted again.</summary>
    [LoggerMessage(1054, LogLevel.Information, "The disk has {FreeMib} MiB left: new workflows are accepted again")]
    public partial void DiskHasRoom(long freeMib);

    /// <summary>
    /// The <c>identity</c> file was missing or truncated, so the node recovered its ID from the write-ahead log. Check the disk, and never
    /// run two copies of one data directory.
    /// </summary>
    [LoggerMessage(1055, LogLevel.Warning, "The file 'identity' was missing or cut. The node has taken its ID from its log. If this "
        + "directory is a copy of another node's, stop this node and give it an empty one")]
    public partial void IdentityRecovered();

    /// <summary>
    /// Some finished workflows are unreadable, and no other node stores them. See the
    /// <see href="docs/operations/troubleshooting.md#a-history-file-is-damaged">recovery options</see>.
    /// </summary>
    [LoggerMessage(1056, LogLevel.Error,
        "Some ended workflows in {File} cannot be read, and no other node stores them. Until they are gone, "
        + "backups need --skip-unreadable. To give them up now, stop the node and run 'swim log drop-unreadable'")]
    public partial void Unreadable(string file);

    /// <summary>Unreadable workflows have reached the end of their retention period.</summary>
    [LoggerMessage(1057, LogLevel.Information, "{Count} unreadable workflows of bucket {Bucket} have expired")]
    public partial void Expired(int count, int bucket);

    /// <summary>
    /// The node <b>discarded unreadable workflows</b> that no other owner is known to have, so that other nodes can copy the bucket.
    /// Replace the disk.
    /// </summary>
    [LoggerMessage(1058, LogLevel.Error, "{Count} ended workflows of bucket {Bucket} cannot be read, and no other owner is known to have "
        + "them. They were given up so that the others can copy the bucket. Their keys are free unless an owner restores them")]
    public partial void GivenUp(int count, int bucket);

    /// <summary>
    /// Finished workflows from corrupt buckets were recovered from history files. If any that you had deleted have reappeared, delete them
    /// again.
    /// </summary>
    [LoggerMessage(1059, LogLevel.Warning, "{Count} ended workflows of the damaged buckets were found again in the history files. Some "
        + "may have been deleted or retried since they were written there")]
    public partial void IndexRebuilt(long count);

    /// <summary>
    /// The cluster was restored from a backup and is paused. <see href="docs/operations/backup.md#restore-a-backup">Complete the
    /// restore</see>.
    /// </summary>
    [LoggerMessage(1060, LogLevel.Warning, "The cluster was restored and is paused: no task starts until 'swim cluster resume'")]
    public partial void ClusterPaused();

    /// <summary>The restored cluster has resumed.</summary>
    [LoggerMessage(1061, LogLevel.Information, "The cluster is resumed")]
    public partial void ClusterResumed();

    /// <summary>
    /// The node has too little memory to finish replicating, so copying has stopped.
    /// <see href="docs/operations/node.md#set-a-memory-limit">Give it more memory</see>.
    /// </summary>
    [LoggerMessage(1062, LogLevel.Warning, "Copying has stopped at bucket {Bucket}: workflows take {HeldMib} of {MemoryMib} MiB and cannot "
        + "go to the disk. The other owners keep their copies, and this node does not settle. Give it more memory")]
    public partial void CopyLacksMemory(int bucket, long heldMib, long memoryMib);
}
