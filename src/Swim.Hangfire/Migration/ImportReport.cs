using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Hangfire.Storage;
using Swim.Client;

namespace Swim.Hangfire.Migration;

/// <summary>
/// The outcome of one import pass over the old storage, which is the application's original Hangfire storage. It is thread-safe.
/// </summary>
internal sealed class ImportReport(bool isDryRun)
{
    private readonly int[] _moved = new int[Enum.GetValues<ImportedKind>().Length];
    private readonly ConcurrentQueue<string> _children = new();
    private ExceptionDispatchInfo? _failure;

    public bool IsDryRun => isDryRun;

    /// <summary>The reason for each job that can't move, by the job's description.</summary>
    public ConcurrentDictionary<string, string> Staying { get; } = new();

    /// <summary>True if a job that can move remains, because it was locked or its copy hasn't been replicated yet.</summary>
    public bool IsUnfinished { get; set; }

    public bool HasMoved => _moved.Any(static count => count > 0);

    public int this[ImportedKind kind] => _moved[(int)kind];

    public void Count(ImportedKind kind) => Interlocked.Increment(ref _moved[(int)kind]);

    /// <summary>Notes continuations that were found through their parent.</summary>
    public void AddChildren(List<string> ids) => ids.ForEach(_children.Enqueue);

    public IEnumerable<string> TakeChildren()
    {
        while (_children.TryDequeue(out var id)) yield return id;
    }

    /// <summary>Runs the step for one job. A locked or damaged job is left for the next pass, so that others can move.</summary>
    public void Try(Action step)
    {
        try
        {
            step();
        }
        catch (DistributedLockTimeoutException)
        {
            IsUnfinished = true;
        }
        catch (Exception error) when (error is not (SwimException { Retryable: true } or OutOfMemoryException))
        {
            _failure ??= ExceptionDispatchInfo.Capture(error);
        }
    }

    /// <summary>Throws the first error that <see cref="Try"/> caught, if any.</summary>
    public void ThrowIfFailed() => _failure?.Throw();
}

internal enum ImportedKind
{
    Queued,
    Delayed,
    Awaiting,
    Recurring,
}
