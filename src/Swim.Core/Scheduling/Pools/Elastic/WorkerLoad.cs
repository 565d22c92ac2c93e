namespace Swim.Core.Pools.Elastic;

/// <summary>How a worker is doing, as its node sees it. The default is a worker that is not connected.</summary>
public readonly record struct WorkerLoad
{
    /// <summary>True while it answers pings.</summary>
    public bool IsHeard { get; init; }

    /// <summary>True once the node gives it no more tasks.</summary>
    public bool IsRetired { get; init; }

    /// <summary>True once it has failed to stop an attempt in time.</summary>
    public bool Hangs { get; init; }

    /// <summary>Its attempts whose end is not stored yet.</summary>
    public int Attempts { get; init; }

    /// <summary>The busy part of its slots, 0 to 1, in the busiest pool that it serves.</summary>
    public double Usage { get; init; }

    /// <summary>How many more workers like it the waiting tasks would fill.</summary>
    public double Backlog { get; init; }
}
