using System.Collections.Concurrent;

namespace Swim.Hangfire.Migration;

/// <summary>The outcome of one pass over the old storage. It is thread-safe.</summary>
internal sealed class ImportReport(bool isDryRun)
{
    private readonly int[] _moved = new int[Enum.GetValues<ImportedKind>().Length];

    public bool IsDryRun => isDryRun;

    /// <summary>The reason for each job that can't move, by the job's description.</summary>
    public ConcurrentDictionary<string, string> Staying { get; } = new();

    /// <summary>Whether a job that can move is left, because it was locked or its copy hasn't been replicated yet.</summary>
    public bool IsUnfinished { get; set; }

    public bool HasMoved => _moved.Any(static count => count > 0);

    public int this[ImportedKind kind] => _moved[(int)kind];

    public void Count(ImportedKind kind) => Interlocked.Increment(ref _moved[(int)kind]);
}

internal enum ImportedKind
{
    Queued,
    Delayed,
    Awaiting,
    Recurring,
}
