namespace Swim.Core.Scheduling;

/// <summary>
/// A worker's health and load as its node sees them, from which <c>PoolScaler</c> sizes an elastic pool. The default value describes a
/// worker that isn't connected.
/// </summary>
internal readonly record struct WorkerLoad
{
    /// <summary>True while the worker answers pings.</summary>
    public bool IsHeard { get; init; }

    /// <summary>True once the node assigns no more tasks to the worker.</summary>
    public bool IsRetired { get; init; }

    /// <summary>True once the worker has failed to stop an attempt in time.</summary>
    public bool Hangs { get; init; }

    /// <summary>The number of the worker's attempts whose outcome isn't stored yet, except those that wait for it to be killed.</summary>
    public int Attempts { get; init; }

    /// <summary>The fraction of the worker's slots that are busy, from 0 to 1, in the busiest pool that it serves.</summary>
    public double Usage { get; init; }

    /// <summary>The number of additional such workers that the waiting tasks would fill.</summary>
    public double Backlog { get; init; }
}
