using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// The rules for finished top-level workflows that outlive their retention period, because somebody has to deal with them. In place of a
/// tombstone, such a workflow gets a <c>Kept</c> cell, which may also release its key. See docs/internals/history.md.
/// </summary>
internal static class KeptFailures
{
    // A key is released at most once in a retention period, so no key has this many uses.
    private const ulong UsesMax = 1 << 20;

    public static bool IsFailure(WorkflowState outcome) => outcome is WorkflowState.Failed or WorkflowState.Partial;

    /// <summary>Returns true if the workflow doesn't expire with these settings.</summary>
    public static bool IsKept(WorkflowCells cells, ForgettingOptions settings) =>
        IsAlwaysKept(cells) || (settings.KeepsFailures && IsKeptByDefault(cells));

    /// <summary>Returns true if the workflow is a failure that expires only if the nodes have a retention setting.</summary>
    public static bool IsKeptByDefault(WorkflowCells cells) =>
        DerivedRun.Of(cells).Summary is { } run && IsFailure(run.Outcome) && cells.Definition!.Retention is null;

    /// <summary>
    /// Returns true if no setting deletes the workflow. It has the only copy of an entity's state, or the only record of an effect that
    /// may have happened, or that nothing has compensated.
    /// </summary>
    public static bool IsAlwaysKept(WorkflowCells cells) => DerivedRun.Of(cells).Summary is { } run
        && (run.Facts?.Rollback is { Unknown: > 0 } || run.HasStrayEffects || (IsFailure(run.Outcome) && IsEntity(cells)));

    /// <summary>Returns the key of the workflow's <c>Kept</c> cell. An entity keeps its key, or it would restart empty.</summary>
    public static CellKey MarkOf(WorkflowCells cells) =>
        new(cells.Id, CellKind.Kept, new Subkey(HasUserKey(cells) && !IsEntity(cells) ? 1UL : 0));

    /// <summary>
    /// Gives a submission with a plain key the ID of the key's current use. The same content would get the ID of a failure that has
    /// released the key, so later uses count up from that ID.
    /// </summary>
    public static SubmitCommand WithIdOfCurrentUse(Bucket? bucket, SubmitCommand submit)
    {
        if (bucket is null) return submit;
        var id = submit.Id;
        if (bucket.HolderOf(id.Place, submit.Namespace, submit.Key) is { } holder && unchecked(holder.Content - id.Content) < UsesMax)
            id = holder;
        while (bucket.Find(id)?.HasReleasedKey == true || bucket.Tombstones.HasReleasedKey(id))
            id = id with { Content = unchecked(id.Content + 1) };
        return id == submit.Id ? submit : submit with { Id = id };
    }

    // An entity is an ordinary workflow method with a key. Until it gets a signal or continues, it has only its initial state.
    private static bool IsEntity(WorkflowCells cells) =>
        cells.IsSuccessor || (HasUserKey(cells) && cells.Method is not null && cells.OfKind(CellKind.Event).Any());

    // A job that has taken a plain key after a cancellation is stored with a reusable rule.
    private static bool HasUserKey(WorkflowCells cells) => cells.HasReusableKey
        ? cells is { IsSuccessor: false, Submission.Options.Policy: KeyPolicy.Renewed }
        : GeneratedKeyPrefixes.IsUserKey(cells.Submission?.Key ?? "", cells.IsKeyGuarded);
}
