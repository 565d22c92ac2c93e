using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Reads the journal of a workflow method's run, for example to replay it. It returns the decisions after <paramref name="After"/>, up to
/// and including <paramref name="Until"/>. The reply is <c>JournalPage</c>.
/// </summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The run's ID.</param>
/// <param name="After">The ID of a decision, or 0 to start with the first decision.</param>
/// <param name="Until">
/// The ID of a decision, or 0 for the last decision that the owner knows to be committed (confirmed by a quorum).
/// </param>
internal sealed record ReadJournalCommand(string Namespace, WorkflowId Id, ulong After, ulong Until) : WorkflowCommand(Namespace, Id)
{
    public static WireForm<ReadJournalCommand> Form => CommandForm.Of<ReadJournalCommand>(
        2,
        static (ref to, read) =>
        {
            to.Write(read.After);
            to.Write(read.Until);
        },
        static (ref from, ns, id) => new(ns, id, from.ReadUInt64(), from.ReadUInt64()));

    internal override bool IsRead => true;
}

/// <summary>
/// The reply to a <c>ReadJournalCommand</c>. <paramref name="FromStart"/> is true if the journal doesn't contain the decision that the page
/// should follow. The page then starts with the first decision, and the caller must discard the decisions that it has.
/// </summary>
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
