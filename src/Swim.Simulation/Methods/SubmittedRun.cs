using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Simulation.Methods;

/// <summary>What a client has asked of one run, and was told.</summary>
internal sealed class SubmittedRun(SubmitCommand submit)
{
    public SubmitCommand Submit => submit;

    public WorkflowId Id => submit.Id;

    /// <summary>False while the submission is repeated.</summary>
    public bool IsAnswered { get; set; }

    public bool IsAcknowledged { get; set; }

    /// <summary>When a cancel of the open run was first acknowledged.</summary>
    public TimeSpan? CancelledAt { get; set; }

    public List<SentEvent> Events { get; } = [];

    /// <summary>True if the last read, which came after the heal, has found no such run.</summary>
    public bool IsMissing { get; set; }

    public WorkflowView? View { get; set; }

    public bool HasEnded => View?.State.IsTerminal() == true;

    /// <summary>The last status that was shown.</summary>
    public RunStatus? Status { get; set; }

    /// <summary>The whole journal, as it was read after the end and the heal.</summary>
    public IReadOnlyList<Decision>? Journal { get; set; }

    public override string ToString() => $"{Id} ({submit.Key})";
}

/// <summary>An event that a client repeats until it is answered.</summary>
internal sealed record SentEvent(string Id, TimeSpan SentAt)
{
    /// <summary>When it was first acknowledged, since the start and in true time.</summary>
    public (TimeSpan At, long TrueMs)? Acknowledged { get; set; }
}
