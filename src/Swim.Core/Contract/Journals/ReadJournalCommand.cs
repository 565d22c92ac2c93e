using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>Reads the decisions of a run that follow <paramref name="After"/>, up to and including <paramref name="Until"/>.</summary>
/// <param name="Namespace">Must be the one that it was submitted to.</param>
/// <param name="Id">The run.</param>
/// <param name="After">The ID of a decision, or 0 to begin with the first.</param>
/// <param name="Until">The ID of a decision, or 0 for the last one that the owner knows to be firm.</param>
internal sealed record ReadJournalCommand(string Namespace, WorkflowId Id, ulong After, ulong Until) : WorkflowCommand(Namespace, Id)
{
    public static WireForm<ReadJournalCommand> Form => CommandForm.Of<ReadJournalCommand>(
        2,
        static (ref to, read) =>
        {
            to.Write(read.After);
            to.Write(read.Until);
        },
        static (ref from, space, id) => new(space, id, from.ReadUInt64(), from.ReadUInt64()));

    internal override bool IsRead => true;

    internal override int OwnerLevel => JournalLimits.Level;
}

/// <summary>A page of a journal. It is <paramref name="FromStart"/> if the journal lacks the decision that it was to follow.</summary>
internal sealed record JournalPage(IReadOnlyList<Decision> Decisions, bool FromStart, bool HasMore) : Reply
{
    public static WireForm<JournalPage> Form => new(
        3,
        static (ref to, page) =>
        {
            to.WriteList(page.Decisions, Decision.Write);
            to.Write(page.FromStart);
            to.Write(page.HasMore);
        },
        static (ref from) => new(from.ReadList(Decision.Read), from.ReadBoolean(), from.ReadBoolean()));
}
