using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>What the branches of a forked history have done. The message of the same name in the protos explains the fields.</summary>
internal sealed record ForkReport(IReadOnlyList<BranchStep> Kept, IReadOnlyList<BranchStep> Lost, IReadOnlyList<WorkflowId> Children)
{
    public const int ShownMax = 200;

    public static WireForm<ForkReport> Form { get; } = new(
        4,
        static (ref to, fork, level) =>
        {
            BranchStep.Form.WriteList(ref to, fork.Kept, level);
            BranchStep.Form.WriteList(ref to, fork.Lost, level);
            to.WriteList(fork.Children, static (ref one, child) => one.WriteId(child));
            to.Write(fork.IsCut);
        },
        static (ref from) => new(from.ReadList(BranchStep.Form.Read), from.ReadList(BranchStep.Form.Read), from.ReadList(Packed.ReadId))
        {
            IsCut = from.ReadBoolean(),
        });

    public bool IsCut { get; private init; }

    public ForkReport Cut(int max) => Kept.Count <= max && Lost.Count <= max && Children.Count <= max
        ? this
        : new([.. Kept.Take(max)], [.. Lost.Take(max)], [.. Children.Take(max)]) { IsCut = true };
}

/// <summary>A call on a branch, or the end of that branch, which has no number and no child.</summary>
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
