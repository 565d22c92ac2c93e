using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Shows the progress of a workflow's rollback, which compensates the effects of its tasks. It counts the effects of all sagas that must
/// roll back: <c>Undone</c> were compensated or waived, <c>Owed</c> are pending, <c>Failed</c> couldn't be compensated, and <c>Unknown</c>
/// may not have happened. Stray effects count as pending.
/// </summary>
internal sealed record RollbackView(int Undone, int Owed, int Failed, int Unknown)
{
    // Error: ROLLBACK_FAILED (retry). You tried to delete a workflow that has a failed compensation.
    // Remedy: Run `swim retry` or `swim waive` first.
    // Error: ROLLBACK_FAILED (workflow logic). A child workflow's compensation failed.
    // Remedy: [Retry or waive the compensation](docs/guide/sagas.md#recover-from-a-failed-compensation).
    /// <summary>The error code of a workflow in which a compensation has failed.</summary>
    public const string FailedCode = "ROLLBACK_FAILED";

    // Error: STRAY_EFFECT (workflow logic)
    // Remedy: [Resolve the effect manually](docs/operations/troubleshooting.md#a-run-has-a-stray-effect).
    /// <summary>A successful workflow or request has an effect that it may not have used, or has used one that was compensated.</summary>
    internal const string StrayCode = "STRAY_EFFECT";

    /// <summary>The maximum number of entries in <see cref="Effects"/>.</summary>
    public const int EffectsMax = 200;

    /// <summary>
    /// The effects, starting with those that need an operator. While the workflow is unfinished, only stray effects and effects whose
    /// compensation has failed are included. In a list of workflows, this list is empty.
    /// </summary>
    public IReadOnlyList<EffectView> Effects { get; init; } = [];

    internal static WireForm<RollbackView> Form { get; } = new(
        5,
        static (ref to, view) =>
        {
            to.Write(view.Undone);
            to.Write(view.Owed);
            to.Write(view.Failed);
            to.Write(view.Unknown);
            EffectView.Form.WriteList(ref to, view.Effects);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadIndex(), from.ReadIndex(), from.ReadIndex())
        {
            Effects = from.ReadList(EffectView.Form.Read),
        });
}

/// <summary>Describes an effect, which is what one task did under one idempotency key, and the status of its compensation.</summary>
/// <param name="Task">The task's path. It is empty while the task's workflow is missing.</param>
/// <param name="Key">The effect's idempotency key.</param>
/// <param name="Standing">The status of the compensation.</param>
/// <param name="Undo">The child workflow that runs or ran the compensation, or zero if there is none.</param>
/// <param name="Code">The error code of the failed compensation, or the reason why the task didn't succeed. It is empty otherwise.</param>
/// <param name="Message">The message that belongs to <c>Code</c>.</param>
internal sealed record EffectView(string Task, ulong Key, EffectStanding Standing, WorkflowId Undo, string Code, string Message)
{
    internal static WireForm<EffectView> Form { get; } = new(
        6,
        static (ref to, effect) =>
        {
            to.Write(effect.Task);
            to.Write(effect.Key);
            to.Write((byte)effect.Standing);
            to.WriteId(effect.Undo);
            to.Write(effect.Code);
            to.Write(effect.Message);
        },
        static (ref from) =>
            new(from.ReadText(), from.ReadUInt64(), (EffectStanding)from.ReadByte(), from.ReadId(), from.ReadText(), from.ReadText()));
}

/// <summary>The status of an effect once its saga must roll back. The statuses that need an operator come first.</summary>
internal enum EffectStanding : byte
{
    /// <summary>The compensation has failed, and has no attempts left.</summary>
    Failed = 1,

    /// <summary>
    /// The task was assigned but has no successful result, so the effect may or may not have happened. No compensation runs for it.
    /// </summary>
    Unknown = 2,

    /// <summary>The compensation is pending. It is running, or waiting for other compensations.</summary>
    Owed = 3,

    /// <summary>An operator has resolved the effect manually.</summary>
    Waived = 4,

    /// <summary>The compensation has succeeded.</summary>
    Undone = 5,
}
