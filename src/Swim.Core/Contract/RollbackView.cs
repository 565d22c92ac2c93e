using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>How far the rollbacks of a workflow are: the effects of all sagas that are due, by where they stand.</summary>
public sealed record RollbackView(int Undone, int Owed, int Failed, int Unknown)
{
    /// <summary>The error code of a workflow with an undo that has failed.</summary>
    public const string FailedCode = "ROLLBACK_FAILED";

    /// <summary>The error code of an effect that a workflow method has left behind, although its run has succeeded.</summary>
    internal const string StrayCode = "STRAY_EFFECT";

    /// <summary>Most of <see cref="Effects"/>.</summary>
    public const int EffectsMax = 200;

    /// <summary>
    /// Those that need a person first. While the workflow is open, only those whose undo has failed. Empty in a list of workflows.
    /// </summary>
    public IReadOnlyList<EffectView> Effects { get; init; } = [];

    internal static WireForm<RollbackView> Form { get; } = new(
        5,
        static (ref to, view, level) =>
        {
            to.Write(view.Undone);
            to.Write(view.Owed);
            to.Write(view.Failed);
            to.Write(view.Unknown);
            EffectView.Form.WriteList(ref to, view.Effects, level);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadIndex(), from.ReadIndex(), from.ReadIndex())
        {
            Effects = from.ReadList(EffectView.Form.Read),
        });
}

/// <summary>What one task did under one idempotency key.</summary>
/// <param name="Task">Its path; empty while its workflow is missing.</param>
/// <param name="Key">That key.</param>
/// <param name="Standing">Where it stands.</param>
/// <param name="Undo">The child that undoes it, or did; zero for none.</param>
/// <param name="Code">Why its undo has failed, or why the task has no success; else empty.</param>
/// <param name="Message">The same in words.</param>
public sealed record EffectView(string Task, ulong Key, EffectStanding Standing, WorkflowId Undo, string Code, string Message)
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

/// <summary>Where an effect stands once its saga is due; what needs a person comes first.</summary>
public enum EffectStanding : byte
{
    /// <summary>Its undo has used up its attempts.</summary>
    Failed = 1,

    /// <summary>Its task was claimed and has no success, and no undo runs for that.</summary>
    Unknown = 2,

    /// <summary>Its undo runs, or waits for others.</summary>
    Owed = 3,

    /// <summary>A person has settled it.</summary>
    Waived = 4,

    /// <summary>Its undo has succeeded.</summary>
    Undone = 5,
}
