using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <content>
/// The part of <c>WorkflowCells</c> that exposes the submission's options (<see cref="SubmissionOptions"/>): its job key, its failure
/// handler, its headers, and whether it is a continuation (a job that waits for another workflow, its parent). Frequently needed flags are
/// cached when the definition cell arrives. See docs/internals/jobs.md.
/// </content>
internal sealed partial class WorkflowCells
{
    /// <summary>
    /// The placement hash of the workflow's job key. It equals the first half of the workflow's own ID, unless the key is reusable or the
    /// workflow is a successor (see <c>IsSuccessor</c>).
    /// </summary>
    internal ulong KeyPlace => _extras?.ReusableKey ?? Id.Place;

    /// <summary>True if several workflows can use this workflow's key over time. That includes every successor.</summary>
    internal bool HasReusableKey => _extras?.ReusableKey is not null;

    /// <summary>False if the workflow has no key, or a random one that no workflow with another placement hash can have.</summary>
    internal bool MayShareKey =>
        HasReusableKey || IsKeyGuarded || (PeekSubmission()?.Key is { Length: > 0 } key && !GeneratedKeyFormat.Matches(key));

    /// <summary>True if the workflow is in its bucket's index of continuations with a key.</summary>
    internal bool HasContinuationKey => _extras is { ContinuationKey: not 0 };

    /// <summary>
    /// True if this is a successor: a new run that an earlier run of a workflow method has started in order to continue with an empty
    /// history.
    /// </summary>
    internal bool IsSuccessor => _extras?.IsSuccessor == true;

    internal bool HasFailureHandler => _extras?.HasFailureHandler == true;

    /// <summary>True if the workflow may start only once it has been given its key (see <c>KeyArbiter</c>).</summary>
    internal bool IsKeyGuarded => _extras?.IsKeyGuarded == true;

    /// <summary>True if a quorum has confirmed that this workflow holds its key.</summary>
    internal bool IsKeyConfirmed => KeyConfirmation is not null;

    /// <summary>The cell that records such a confirmation, or null.</summary>
    internal Cell? KeyConfirmation => MayHave(CellKind.KeyHeld) ? Find(CellKind.KeyHeld, new Subkey(1)) : null;

    /// <summary>True if the workflow was kept at the end of its retention period (see <c>KeptFailures</c>).</summary>
    internal bool HasKeptMark => MayHave(CellKind.Kept) && OfKind(CellKind.Kept).Any();

    /// <summary>True if the workflow was kept without its key. It doesn't get the key back, even if it is retried.</summary>
    internal bool HasReleasedKey => MayHave(CellKind.Kept) && Find(CellKind.Kept, new Subkey(1)) is not null;

    /// <summary>True if the workflow still waits for its key, or was given it without a quorum.</summary>
    internal bool IsKeyUnconfirmed => AwaitsKey || (MayHave(CellKind.KeyHeld) && !IsKeyConfirmed);

    /// <summary>True if the workflow must not start, because it hasn't been given its key. That may already be final.</summary>
    internal bool AwaitsKey => IsKeyGuarded && !MayHave(CellKind.KeyHeld) && !HasCommittedEntry;

    /// <summary>True if neither this workflow nor a rival is known to hold the key.</summary>
    internal bool IsKeyUndecided => AwaitsKey && RivalHolder is null;

    /// <summary>The rival that holds this workflow's key, or null if there is none.</summary>
    /// <remarks>A workflow method that has started keeps its key, because a conflicting run would repeat its effects.</remarks>
    internal WorkflowId? RivalHolder
    {
        get
        {
            var holder = _nextAtPlace is null ? null : Rivals.Append(this).Where(static candidate => !candidate.AwaitsKey)
                .MinBy(static candidate => (!candidate.HasCommittedEntry, !candidate.IsKeyConfirmed, candidate.Id));
            if (holder is not null) return holder == this ? null : holder.Id;

            // The holder may have finished and been deleted before this proposal could be cancelled. A spare is stored after that deletion,
            // and a minority may have missed it.
            return AwaitsKey && OwningBucket!.Tombstones.KeyHolderAt(Id.Place) is { } deleted
                && OwningBucket.Tombstones.Find(deleted) is { } tombstone
                && (tombstone.Timestamp > Created || deleted == Id.Spare || Find(CellKind.UnconfirmedCall, default) is not null)
                    ? deleted
                    : null;
        }
    }

    /// <summary>True if a majority had the workflow as succeeded (see <c>SuccessConfirmer</c>).</summary>
    internal bool IsSuccessConfirmed => MayHave(CellKind.SuccessConfirmed) && Find(CellKind.SuccessConfirmed, default) is not null;

    /// <summary>True if a merge reopened the workflow after such a success, and its remaining tasks are therefore being stopped.</summary>
    internal bool IsStoppedAfterSuccess => Cause == StopCause.NotNeeded && IsSuccessConfirmed;

    /// <summary>True if this workflow is a continuation that is still waiting for its parent.</summary>
    internal bool AwaitsParent => _extras is { IsContinuation: true, IsReleased: false };

    /// <summary>The workflow that this continuation waits for or has waited for, or null if this workflow isn't a continuation.</summary>
    internal AwaitedParent? AwaitedParent => _extras?.IsContinuation != true || Submission?.Options?.After is not { } parent ? null
        : Find(CellKind.AwaitedParent, default) is { } cell ? CellPayloads.Read(cell, AwaitedParent.Read)
        : new AwaitedParent(parent, ParentState.Open);

    /// <summary>
    /// The headers for the workflow's handlers, encoded as in <see cref="SubmissionOptions.Headers"/>. They are those of the top-level
    /// workflow, unless this workflow or an ancestor is a step that serves a request with headers.
    /// </summary>
    internal ReadOnlyMemory<byte> Headers
    {
        get
        {
            for (var child = this; child?.Lineage is not null; child = child.Parent)
            {
                if (child.HasOwnHeaders) return child.Submission!.Options!.Headers;
            }

            return Root?.Submission?.Options?.Headers ?? default;
        }
    }

    /// <summary>True if headers are stored with this workflow itself.</summary>
    internal bool HasOwnHeaders => _extras is not null && Submission?.Options is { Headers.IsEmpty: false };

    // Most submissions have no options, and an owner that only stores a submission shouldn't have to decode it.
    private void CacheOptions(Cell definition)
    {
        _extras?.IsKeyGuarded = false;
        if (!CellPayloads.HasOptions(definition) || CellPayloads.Definition(definition) is not { Options: { } options } submission) return;
        _extras ??= new();
        _extras.IsKeyGuarded = options.IsKeyGuarded;
        _extras.IsContinuation |= options.After is not null;
        _extras.HasFailureHandler |= options.FailureHandler.Length > 0;
        _extras.IsSuccessor |= options.FirstRun is not null;
        if (options.After is not null && submission.Key.Length > 0 && _extras.ContinuationKey == 0) CacheContinuationKey(submission);
        if (_extras.ReusableKey is not null) return;

        _extras.ReusableKey = submission.ReusableKeyPlace;
        if (HasReusableKey) ChargeMemory(MemoryAccount.PerKeyEntry);
    }

    // A successor waits for its previous run, but counts only if its chain began with a continuation. The key's bucket has the others.
    private void CacheContinuationKey(DefinitionValue submission)
    {
        var keyPlace = WorkflowId.PlaceOf(submission.Namespace, submission.Key);
        if (submission.Options!.IsReusable || submission.Options.FirstRun?.Place == keyPlace) return;
        _extras!.ContinuationKey = keyPlace;
        ChargeMemory(MemoryAccount.PerKeyEntry);
    }
}
