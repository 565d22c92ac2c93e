using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <content>What follows from its <see cref="JobTerms"/>. Design: docs/internals/jobs.md.</content>
public sealed partial class WorkflowCells
{
    /// <summary>The place of its key. That is its own place unless the key is reusable, or it is a successor.</summary>
    internal ulong KeyPlace => _flow?.ReusableKey ?? Id.Place;

    /// <summary>True if its key can have several workflows over time. That includes every successor.</summary>
    internal bool HasReusableKey => _flow?.ReusableKey is not null;

    /// <summary>True for a run that an earlier run of a workflow method has continued as.</summary>
    internal bool IsSuccessor => _flow?.IsSuccessor == true;

    internal bool HasFailureHandler => _flow?.HasFailureHandler == true;

    /// <summary>True for a continuation that its parent has not released yet.</summary>
    internal bool AwaitsParent => _flow is { IsContinuation: true, IsReleased: false };

    /// <summary>What a continuation waits for, or has waited for. It is null for any other workflow.</summary>
    internal AwaitedParent? AwaitedParent => _flow?.IsContinuation != true || Submission?.Terms?.After is not { } parent ? null
        : Find(CellKind.AwaitedParent, default) is { } cell ? CellPayloads.Read(cell, AwaitedParent.Read)
        : new AwaitedParent(parent, ParentState.Open);

    /// <summary>The headers of its top-level workflow, as in <see cref="JobTerms.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers => Root?.Submission?.Terms?.Headers ?? default;

    // Most definitions have no terms, and an owner that only stores one need not decode it.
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
