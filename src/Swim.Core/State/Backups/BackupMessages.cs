using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Identifies one page of a snapshot that an owner has taken of a bucket for a backup.</summary>
/// <param name="Owner">The node that keeps the snapshot.</param>
/// <param name="SnapshotId">That node's ID for the snapshot.</param>
/// <param name="PageNumber">The page's number, starting at 0.</param>
internal readonly record struct PageCursor(NodeId Owner, long SnapshotId, int PageNumber)
{
    public const int Fields = 3;

    public static PageCursor Read(ref MessagePackReader from) =>
        new(from.ReadNode(), from.ReadInt64(), (int)from.ReadCount(int.MaxValue - 1));

    public void Write(ref MessagePackWriter to)
    {
        to.Write(Owner.Value);
        to.Write(SnapshotId);
        to.Write(PageNumber);
    }
}

/// <summary>
/// Requests a page of a bucket for a backup. If the owner doesn't have the snapshot, it takes a new one and returns its first page.
/// </summary>
/// <param name="BucketNumber">The bucket's number.</param>
/// <param name="SinceMs">
/// Zero to request all cells. In the backup's second pass, it requests only the submissions and signals from that time on.
/// </param>
/// <param name="Cursor">The requested page, or the default value for the first page.</param>
internal sealed record BackupCommand(int BucketNumber, long SinceMs, PageCursor Cursor = default) : BucketCommand
{
    public static WireForm<BackupCommand> Form => CommandForm.Of<BackupCommand>(
        2 + PageCursor.Fields,
        static (ref to, command) =>
        {
            to.Write(command.BucketNumber);
            to.Write(command.SinceMs);
            command.Cursor.Write(ref to);
        },
        static (ref from, _, _) => new(Buckets.Read(ref from), from.ReadCount(), PageCursor.Read(ref from)))
        .Then(
            static command => command.SkipsUnreadable,
            static (ref to, command) => to.Write(command.SkipsUnreadable),
            static (ref from, command) => command with { SkipsUnreadable = from.ReadBoolean() });

    /// <summary>True if archive entries that no running owner can read should be left out instead of failing the backup.</summary>
    public bool SkipsUnreadable { get; init; }

    internal override bool IsRead => true;

    internal override int Bucket => BucketNumber;

    internal override NodeId PreferredOwner => Cursor.Owner;

    internal override TimeSpan ServiceTime => BackupCompletenessChecker.CheckTimeout;
}

/// <summary>The reply to a <c>BackupCommand</c>, with one page of a bucket's cells.</summary>
/// <param name="Cursor">Identifies this page.</param>
/// <param name="Frame">The cells, in no particular order.</param>
/// <param name="IsArchived">True if the cells come from history files.</param>
/// <param name="IsLast">True if this is the snapshot's last page.</param>
internal sealed record BackupPage(PageCursor Cursor, DeltaFrame Frame, bool IsArchived, bool IsLast) : Reply
{
    public static WireForm<BackupPage> Form => new WireForm<BackupPage>(
        3 + PageCursor.Fields,
        static (ref to, page) =>
        {
            page.Cursor.Write(ref to);
            DeltaFrameCodec.Write(ref to, page.Frame);
            to.Write(page.IsArchived);
            to.Write(page.IsLast);
        },
        static (ref from) => new(PageCursor.Read(ref from), DeltaFrameCodec.Read(ref from), from.ReadBoolean(), from.ReadBoolean()))
        .Then(
            static page => page.SkippedWorkflows > 0,
            static (ref to, page) => to.Write(page.SkippedWorkflows),
            static (ref from, page) => page with { SkippedWorkflows = from.ReadIndex() });

    /// <summary>On the last page of the first pass, the number of unreadable workflows that the snapshot has left out.</summary>
    public int SkippedWorkflows { get; init; }
}

/// <summary>
/// Asks another member which writes of a bucket it has, so that the sender can verify that its own replica is complete before a backup.
/// </summary>
internal sealed record WritesAsk(long Request, int Bucket) : PeerMessage
{
    public static WireForm<WritesAsk> Form => new(
        2,
        static (ref to, request) =>
        {
            to.Write(request.Request);
            to.Write(request.Bucket);
        },
        static (ref from) => new(from.ReadInt64(), Buckets.Read(ref from)));
}

/// <summary>The response to a <c>WritesAsk</c>.</summary>
/// <param name="Request">The ID of the request.</param>
/// <param name="Seen">
/// The responder's causal context (the writes that it has seen), without the writers that none of its cells refers to.
/// </param>
/// <param name="IsComplete">False while the responder is still copying the bucket.</param>
/// <param name="HasCopiedFromAll">
/// True if the responder is a home owner, and has copied from every other home owner since it started and since a dead member was last
/// removed.
/// </param>
internal sealed record WritesTell(long Request, DotContext Seen, bool IsComplete, bool HasCopiedFromAll) : PeerMessage
{
    public static WireForm<WritesTell> Form => new(
        4,
        static (ref to, response) =>
        {
            to.Write(response.Request);
            response.Seen.Write(ref to);
            to.Write(response.IsComplete);
            to.Write(response.HasCopiedFromAll);
        },
        static (ref from) => new(from.ReadInt64(), DotContext.Read(ref from), from.ReadBoolean(), from.ReadBoolean()));
}
