using Swim.Core.Contract;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>Jobs of one lane are carried out in order. Lanes do not wait for each other.</summary>
public enum HistoryLane
{
    /// <summary>Reading packs: somebody waits for each.</summary>
    Reads,

    /// <summary>Going through the rows of many files.</summary>
    Searches,

    /// <summary>Writing, checking and deleting files.</summary>
    Upkeep,
}

/// <summary>
/// Work on history files that must not hold up the state loop. The host runs it on another thread, at any later time, and gives what comes
/// of it to the kernel. A job uses nothing that the core changes.
/// </summary>
public abstract record HistoryJob : Output
{
    /// <summary>Who carries it out.</summary>
    public abstract HistoryLane Lane { get; }

    internal long Number { get; init; }

    /// <summary>Carries it out. Throws <see cref="DiskSyncException"/>, after which the process must stop.</summary>
    public HistoryDone Run(HistoryDisk disk)
    {
        try
        {
            return new HistoryDone { Number = Number, Result = ResultOf(disk) };
        }
        catch (DiskException failure) when (failure is not DiskSyncException)
        {
            return Fail(failure.Message) with { Unreadable = (failure as UnreadableHistoryException)?.File };
        }
    }

    /// <summary>What comes of it where the medium has failed.</summary>
    public HistoryDone Fail(string reason) => new() { Number = Number, Failure = reason };

    private protected abstract object ResultOf(HistoryDisk disk);
}

/// <summary>A job that gives a <typeparamref name="T"/>.</summary>
internal abstract record HistoryJob<T> : HistoryJob
    where T : class
{
    protected abstract T Work(HistoryDisk disk);

    private protected sealed override object ResultOf(HistoryDisk disk) => Work(disk);
}

/// <summary>What came of a <see cref="HistoryJob"/>. Only the core looks into it.</summary>
public sealed record HistoryDone
{
    internal long Number { get; init; }

    /// <summary>Null after a failure.</summary>
    internal object? Result { get; init; }

    internal string? Failure { get; init; }

    internal HistoryFile? Unreadable { get; init; }
}

/// <summary>A history file could not be written, read or deleted. Told once a minute at most.</summary>
public sealed record HistoryFailed(string Reason) : Notice;

/// <summary>A history file is damaged. What can be read of it moves to another one.</summary>
public sealed record HistoryFileDamaged(string File) : Notice;

/// <summary>So many packs of a bucket cannot be read. This node has given them up, and copies them from the other owners.</summary>
public sealed record HistoryLost(int Bucket, int Packs) : Notice
{
    /// <summary>True where no other owner is known to have them.</summary>
    internal bool MayBeOnlyCopy { get; init; }
}

/// <summary>Some workflows of this history file cannot be read, and this node is their only owner. Told once after each start.</summary>
internal sealed record HistoryUnreadable(string File) : Notice;

/// <summary>So many unreadable workflows of a bucket were dropped, since their retention is over.</summary>
internal sealed record UnreadableExpired(int Bucket, int Workflows) : Notice;
