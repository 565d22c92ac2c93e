using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Describes a fork, in which the journal of a workflow method has split into conflicting branches. <c>Kept</c> has the steps of the branch
/// that the run follows, <c>Lost</c> has the steps of the other branches, and <c>Children</c> lists the child workflows that have forked.
/// </summary>
internal sealed record ForkReport(IReadOnlyList<BranchStep> Kept, IReadOnlyList<BranchStep> Lost, IReadOnlyList<WorkflowId> Children)
{
    public const int ShownMax = 200;

    public static WireForm<ForkReport> Form { get; } = new(
        4,
        static (ref to, fork) =>
        {
            BranchStep.Form.WriteList(ref to, fork.Kept);
            BranchStep.Form.WriteList(ref to, fork.Lost);
            to.WriteList(fork.Children, static (ref writer, child) => writer.WriteId(child));
            to.Write(fork.IsTruncated);
        },
        static (ref from) => new(from.ReadList(BranchStep.Form.Read), from.ReadList(BranchStep.Form.Read), from.ReadList(Packed.ReadId))
        {
            IsTruncated = from.ReadBoolean(),
        });

    /// <summary>True if any of the lists is truncated.</summary>
    public bool IsTruncated { get; private init; }

    public ForkReport Truncate(int max) => Kept.Count <= max && Lost.Count <= max && Children.Count <= max
        ? this
        : new([.. Kept.Take(max)], [.. Lost.Take(max)], [.. Children.Take(max)]) { IsTruncated = true };
}

/// <summary>
/// A call on one branch of a forked journal. The end of the branch is listed too, with step number 0 and no child workflow.
/// </summary>
internal sealed record BranchStep(int Step, string Name, string Source, WorkflowId? Child)
{
    public static WireForm<BranchStep> Form { get; } = new(
        4,
        static (ref to, step) =>
        {
            to.Write(step.Step);
            to.Write(step.Name);
            to.Write(step.Source);
            to.WriteId(step.Child ?? default);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadText(), from.ReadText(), from.ReadId().OrNull()));
}
