using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Evidence;

/// <summary>A cell that a node wrote: what the node knew at the time, and which disks have stored the cell since.</summary>
internal sealed class TrackedWrite(Cell cell, int node, TimeSpan at)
{
    public Cell Cell => cell;

    public CellKind Kind => cell.Key.Kind;

    public WorkflowId Workflow => cell.Key.Workflow;

    /// <summary>The index of the writer.</summary>
    public int Node => node;

    public TimeSpan At => at;

    /// <summary>How far the writer's clock or the timestamp was from the true time. Never negative.</summary>
    public required long ClockErrorMs { get; init; }

    /// <summary>The earlier writes to the same bucket that the writer didn't have.</summary>
    public required IReadOnlyList<TrackedWrite> Missed { get; init; }

    /// <summary>True if the writer's own disk was a quorum for the decisions of a workflow method.</summary>
    public required bool HadQuorumOfOne { get; init; }

    /// <summary>The indexes of the bucket's home owners, on the writer's ring.</summary>
    public required IReadOnlyList<int> Owners { get; init; }

    /// <summary>For a claim, the executing node, and <see cref="DisruptionLog.Workers"/> if the task needs a worker.</summary>
    public required IReadOnlyList<int> Executors { get; init; }

    /// <summary>The nodes that have it on disk now.</summary>
    public HashSet<int> Disks { get; } = [];

    /// <summary>When each node first had it on disk.</summary>
    public Dictionary<int, TimeSpan> FirstStoredAt { get; } = [];

    /// <summary>The nodes that had it on a disk that was then wiped, damaged or replaced with an older copy.</summary>
    public HashSet<int> LostDisks { get; } = [];

    /// <summary>True once any disk has stored it. Before that, nothing outside the writer can have seen it.</summary>
    public bool WasDurable { get; set; }

    /// <summary>True if an old copy of a disk has brought it back.</summary>
    public bool WasRestored { get; set; }

    /// <summary>True if an old copy replaced a disk that had it.</summary>
    public bool WasRolledBack { get; set; }

    /// <summary>True if its timestamp was in the future when an operator restamped a data directory.</summary>
    public bool WasRestamped { get; set; }

    /// <summary>True if a node logged that a merge had replaced this failure, before any restamping changed it.</summary>
    public bool WasLoggedAsReplaced { get; set; }

    /// <summary>True if a disk fault has destroyed a copy, and no other is left.</summary>
    public bool IsLost => LostDisks.Count > 0 && Disks.Count == 0;

    public bool IsClaim => Executors.Count > 0;

    public bool RecordsFailure(string code) => Kind == CellKind.Status && cell.Status.Detail.Failure.Code == code;
}
