using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Simulation.Outside;

/// <summary>A call with a reusable key that a client has sent. <paramref name="Job"/> is null for a cancel.</summary>
internal sealed record KeyCall(string Key, CallId Id, WorkflowId? Job)
{
    public required TimeSpan SentAt { get; init; }

    public bool IsReplace { get; init; }

    /// <summary>True if a node chose the ID by its own clock, which may be wrong. The call then counts as made when it was sent.</summary>
    public bool IsRedrawn { get; init; }

    /// <summary>The workflow that the answer has named: its own, or the one in whose favour it was skipped.</summary>
    public WorkflowId? Answer { get; set; }

    /// <summary>When it was answered; null while it was not.</summary>
    public TimeSpan? AnsweredAt { get; set; }

    /// <summary>True if that workflow was stored for this call. A late call's workflow has the content of a newer call.</summary>
    public bool Owns(WorkflowId? workflow) => Job is { } own && own.Place == workflow?.Place;
}
