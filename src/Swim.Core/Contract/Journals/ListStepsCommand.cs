using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>Reads at most <paramref name="Limit"/> steps of a run, beginning with the number <paramref name="From"/>.</summary>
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
        static (ref from, space, id) => new(space, id, from.ReadIndex(), (int)from.ReadCount(LimitMax))
        {
            Open = from.ReadBoolean(),
            Failed = from.ReadBoolean(),
            WithWholeValues = from.ReadBoolean(),
        });

    /// <summary>With this or <see cref="Failed"/>, only such steps are listed.</summary>
    public bool Open { get; init; }

    public bool Failed { get; init; }

    public bool WithWholeValues { get; init; }

    internal override bool IsRead => true;

    internal override int OwnerLevel => JournalLimits.Level;
}

/// <summary>A page of steps. <c>ListStepsResponse</c> in workflows.proto explains the fields.</summary>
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
            from.ReadList(StepRow.Read, ListStepsCommand.LimitMax), from.ReadIndex(), from.ReadIndex(), from.ReadIndex(), from.ReadIndex()));
}
