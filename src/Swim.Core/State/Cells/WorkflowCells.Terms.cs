using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <content>
/// The part of <c>WorkflowCells</c> that exposes the submission's options (<see cref="JobTerms"/>): its job key, continuation, failure
/// handler and headers. Frequently needed flags are cached when the definition cell arrives. See docs/internals/jobs.md.
/// </content>
public sealed partial class WorkflowCells
{
    /// <summary>
    /// The placement hash of the workflow's job key. It equals the first half of the workflow's own ID, unless the key is reusable or the
    /// workflow is a successor.
    /// </summary>
    internal ulong KeyPlace => _flow?.ReusableKey ?? Id.Place;

    /// <summary>True if several workflows can use this workflow's key over time. That includes every successor.</summary>
    internal bool HasReusableKey => _flow?.ReusableKey is not null;

    /// <summary>True if an earlier run of a workflow method has continued as this run.</summary>
    internal bool IsSuccessor => _flow?.IsSuccessor == true;

    internal bool HasFailureHandler => _flow?.HasFailureHandler == true;

    /// <summary>True if this workflow is a continuation that is still waiting for its parent.</summary>
    internal bool AwaitsParent => _flow is { IsContinuation: true, IsReleased: false };

    /// <summary>The workflow that this continuation waits for or has waited for, or null if this workflow isn't a continuation.</summary>
    internal AwaitedParent? AwaitedParent => _flow?.IsContinuation != true || Submission?.Terms?.After is not { } parent ? null
        : Find(CellKind.AwaitedParent, default) is { } cell ? CellPayloads.Read(cell, AwaitedParent.Read)
        : new AwaitedParent(parent, ParentState.Open);

    /// <summary>The headers of the top-level workflow, encoded as in <see cref="JobTerms.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers => Root?.Submission?.Terms?.Headers ?? default;

    // Most submissions have no options, and an owner that only stores a submission shouldn't have to decode it.
    private void NoteTerms(Cell definition)
    {
        if (!CellPayloads.HasTerms(definition) || CellPayloads.Definition(definition) is not { Terms: { } terms } value) return;
        _flow ??= new();
        _flow.IsContinuation |= terms.After is not null;
        _flow.HasFailureHandler |= terms.FailureHandler.Length > 0;
        _flow.IsSuccessor |= terms.FirstRun is not null;
        if (_flow.ReusableKey is not null) return;
        _flow.ReusableKey = terms.IsReusable ? WorkflowId.PlaceOf(value.Namespace, value.Key) : terms.FirstRun?.Place;
        if (HasReusableKey) Charge(HeldMemory.OfKeyEntry);
    }
}
