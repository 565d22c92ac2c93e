using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Reads up to <paramref name="Limit"/> steps (calls and waits) of a workflow method's run, starting at step number
/// <paramref name="From"/>. The reply is <c>StepPage</c>.
/// </summary>
internal sealed record ListStepsCommand(string Namespace, WorkflowId Id, int From, int Limit) : WorkflowCommand(Namespace, Id)
{
    public const int LimitMax = 1_000;

    public static WireForm<ListStepsCommand> Form => CommandForm.Of<ListStepsCommand>(
        5,
        static (ref to, list) =>
        {
            to.Write(list.From);
            to.Write(list.Limit);
            to.Write(list.Open);
            to.Write(list.Failed);
            to.Write(list.WithWholeValues);
        },
        static (ref from, ns, id) => new(ns, id, from.ReadIndex(), (int)from.ReadCount(LimitMax))
        {
            Open = from.ReadBoolean(),
            Failed = from.ReadBoolean(),
            WithWholeValues = from.ReadBoolean(),
        });

    /// <summary>
    /// Selects the steps that the method is still waiting for. If neither this nor <see cref="Failed"/> is set, all steps are listed.
    /// </summary>
    public bool Open { get; init; }

    /// <summary>Selects the steps that have failed.</summary>
    public bool Failed { get; init; }

    /// <summary>True to return arguments and results in full, even if they are large.</summary>
    public bool WithWholeValues { get; init; }

    internal override bool IsRead => true;
}

/// <summary>
/// The reply to a <c>ListStepsCommand</c>. <c>Next</c> is the first step of the next page, or 0 on the last page. The counts cover the
/// whole run.
/// </summary>
internal sealed record StepPage(IReadOnlyList<StepRow> Steps, int Next, int StepCount, int OpenCount, int FailedCount) : Reply
{
    public static WireForm<StepPage> Form => new(
        5,
        static (ref to, page) =>
        {
            to.WriteList(page.Steps, StepRow.Write);
            to.Write(page.Next);
            to.Write(page.StepCount);
            to.Write(page.OpenCount);
            to.Write(page.FailedCount);
        },
        static (ref from) => new(
            from.ReadList(StepRow.Read, ListStepsCommand.LimitMax), from.ReadIndex(), from.ReadIndex(), from.ReadIndex(),
            from.ReadIndex()));
}
