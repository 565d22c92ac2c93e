using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Simulation.Outside;

/// <summary>What clients know of one acknowledged workflow. A key that is used again gives another job with the same ID.</summary>
internal sealed class Job(WorkflowId id, TimeSpan submitted)
{
    public WorkflowId Id => id;

    /// <summary>When it was first sent, which may be long before an answer came.</summary>
    public TimeSpan Submitted => submitted;

    public required AckLevel Acked { get; init; }

    /// <summary>On how many disks its acknowledgement has promised it to be.</summary>
    public required int Copies { get; init; }

    /// <summary>The last view that a client got; null before the first.</summary>
    public WorkflowView? View { get; set; }

    /// <summary>When the last read was sent that got a view or NOT_FOUND.</summary>
    public TimeSpan ReadAt { get; set; }

    /// <summary>Since when reads have got NOT_FOUND and no view; else null.</summary>
    public TimeSpan? MissingSince { get; set; }

    /// <summary>Since when reads have been told that it was deleted. Before that, it may have been beyond a partition.</summary>
    public TimeSpan? CollectedSince { get; set; }

    public bool HasEnded => View?.State.IsTerminal() == true;

    public override string ToString() => $"{id} ({View?.Name}), sent at {submitted.TotalSeconds:0.0} s and acknowledged as {Acked},";
}

/// <summary>A handler has succeeded under this idempotency key, with this value among its arguments.</summary>
internal sealed record HandlerCall(AttemptId Attempt, TimeSpan At, long TrueMs, ulong Key, JsonObject Value)
{
    public string? Effect { get; } = Value["effect"]?.ToString();

    /// <summary>The ID of the top-level workflow, as the handler was told it.</summary>
    public string Run { get; } = $"{Value["run"]}";
}
