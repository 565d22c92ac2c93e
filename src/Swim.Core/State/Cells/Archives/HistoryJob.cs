using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// Identifies a queue of <see cref="HistoryJob"/> instances. The jobs in one lane run in order, and lanes don't wait for each other.
/// </summary>
internal enum HistoryLane
{
    /// <summary>Reads of archived workflows, for which a command or message is waiting.</summary>
    Reads,

    /// <summary>Searches through the rows of many files.</summary>
    Searches,

    /// <summary>Maintenance, which writes, checks and deletes files.</summary>
    Upkeep,

    /// <summary>Searches for dormant runs that are due, which must wait neither for a long list nor for a write.</summary>
    Timers,
}

/// <summary>
/// An I/O operation on history files (the files of archived workflows), which must not block the state loop. The core emits the job, and
/// the host runs it later on another thread and passes the result back as an input. A job must not use any state that the core changes.
/// </summary>
internal abstract record HistoryJob : Output
{
    /// <summary>The queue in which the job runs.</summary>
    public abstract HistoryLane Lane { get; }

    /// <summary>The ID by which the core matches a result to its job.</summary>
    internal long Number { get; init; }

    /// <summary>
    /// Runs the job. Disk errors are returned as a failed result, except for <see cref="DiskSyncException"/>, after which the process must
    /// stop.
    /// </summary>
    public HistoryDone Run(HistoryDisk disk)
    {
        try
        {
            return new HistoryDone { Number = Number, Result = ExecuteUntyped(disk) };
        }
        catch (DiskException failure) when (failure is not DiskSyncException)
        {
            return Fail(failure.Message) with { UnreadableFile = (failure as UnreadableHistoryException)?.File };
        }
    }

    /// <summary>Creates the result that reports a disk failure for this job.</summary>
    public HistoryDone Fail(string reason) => new() { Number = Number, Failure = reason };

    private protected abstract object ExecuteUntyped(HistoryDisk disk);
}

/// <summary>A job that produces a <typeparamref name="T"/>.</summary>
internal abstract record HistoryJob<T> : HistoryJob
    where T : class
{
    protected abstract T Execute(HistoryDisk disk);

    private protected sealed override object ExecuteUntyped(HistoryDisk disk) => Execute(disk);
}

/// <summary>The result of a <see cref="HistoryJob"/>. The host passes it to the core without inspecting it.</summary>
internal sealed record HistoryDone
{
    internal long Number { get; init; }

    /// <summary>The job's result, or null if the job failed.</summary>
    internal object? Result { get; init; }

    internal string? Failure { get; init; }

    /// <summary>The damaged file that made the job fail, if any.</summary>
    internal HistoryFile? UnreadableFile { get; init; }
}

/// <summary>Reports that a history file couldn't be written, read or deleted. It is raised at most once per minute.</summary>
internal sealed record HistoryFailed(string Reason) : Notice;

/// <summary>Reports that a history file is damaged. Its readable content moves to another file.</summary>
internal sealed record HistoryFileDamaged(string File) : Notice;

/// <summary>
/// Reports that some archive entries (<paramref name="Packs"/>) of a bucket can't be read. This node has dropped them, and copies them from
/// the other owners.
/// </summary>
internal sealed record HistoryLost(int Bucket, int Packs) : Notice
{
    /// <summary>True if no other owner is known to have the entries.</summary>
    internal bool MayBeOnlyCopy { get; init; }
}

/// <summary>
/// Reports that some workflows in a history file can't be read, and that this node is their only owner. It is raised once after each
/// startup.
/// </summary>
internal sealed record HistoryUnreadable(string File) : Notice;

/// <summary>Reports that unreadable workflows of a bucket were dropped because their retention period has expired.</summary>
internal sealed record UnreadableExpired(int Bucket, int Workflows) : Notice;
