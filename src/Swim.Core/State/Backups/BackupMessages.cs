using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Backups;

/// <summary>Identifies one page of a snapshot that an owner has taken of a bucket for a backup.</summary>
/// <param name="Owner">The node that keeps the snapshot.</param>
/// <param name="Snapshot">That node's ID for the snapshot.</param>
/// <param name="Number">The page's number, starting at 0.</param>
internal readonly record struct PagePlace(NodeId Owner, long Snapshot, int Number)
{
    public const int Fields = 3;

    public static PagePlace Read(ref MessagePackReader from) =>
        new(from.ReadNode(), from.ReadInt64(), (int)from.ReadCount(int.MaxValue - 1));

    public void Write(ref MessagePackWriter to)
    {
        to.Write(Owner.Value);
        to.Write(Snapshot);
        to.Write(Number);
    }
}

/// <summary>
/// Requests a page of a bucket for a backup. If the owner doesn't have the snapshot, it takes a new one and returns its first page.
/// </summary>
/// <param name="Number">The bucket's number.</param>
/// <param name="SinceMs">
/// Zero to request all cells. In the backup's second pass, it requests only the submissions and signals from that time on.
/// </param>
/// <param name="Place">The requested page, or the default value for the first page.</param>
internal sealed record BackupCommand(int Number, long SinceMs, PagePlace Place = default) : BucketCommand
{
    public static WireForm<BackupCommand> Form => CommandForm.Of<BackupCommand>(
        2 + PagePlace.Fields,
        static (ref to, command) =>
        {
            to.Write(command.Number);
            to.Write(command.SinceMs);
            command.Place.Write(ref to);
        },
        static (ref from, _, _) => new(Buckets.Read(ref from), from.ReadCount(), PagePlace.Read(ref from)))
        .Then(
            LanguageLevel.OfLongOperation,
            static command => command.SkipsUnreadable,
            static (ref to, command) => to.Write(command.SkipsUnreadable),
            static (ref from, command) => command with { SkipsUnreadable = from.ReadBoolean() });

    /// <summary>True if archive entries that no running owner can read should be left out instead of failing the backup.</summary>
    public bool SkipsUnreadable { get; init; }

    internal override bool IsRead => true;

    internal override int OwnerLevel => LanguageLevel.OfBackups;

    internal override int Bucket => Number;

    internal override NodeId FirstAsked => Place.Owner;

    internal override TimeSpan OwnTime => OwnerChecks.Patience;
}

/// <summary>The reply to a <c>BackupCommand</c>, with one page of a bucket's cells.</summary>
/// <param name="Place">Identifies this page.</param>
/// <param name="Frame">The cells, in no particular order.</param>
/// <param name="IsSealed">True if the cells come from history files.</param>
/// <param name="IsLast">True if this is the snapshot's last page.</param>
internal sealed record BackupPage(PagePlace Place, DeltaFrame Frame, bool IsSealed, bool IsLast) : Reply
{
    public static WireForm<BackupPage> Form => new WireForm<BackupPage>(
        3 + PagePlace.Fields,
        static (ref to, page) =>
        {
            page.Place.Write(ref to);
            DeltaFrameCodec.Write(ref to, page.Frame);
            to.Write(page.IsSealed);
            to.Write(page.IsLast);
        },
        static (ref from) => new(PagePlace.Read(ref from), DeltaFrameCodec.Read(ref from), from.ReadBoolean(), from.ReadBoolean()))
        .Then(
            LanguageLevel.OfLongOperation,
            static page => page.LeftOut > 0,
            static (ref to, page) => to.Write(page.LeftOut),
            static (ref from, page) => page with { LeftOut = from.ReadIndex() });

    /// <summary>On the last page of the first pass, the number of unreadable workflows that the snapshot has left out.</summary>
    public int LeftOut { get; init; }
}

/// <summary>
/// Asks another member which writes of a bucket it has, so that the sender can verify that its own replica is complete before a backup.
/// </summary>
internal sealed record WritesAsk(long Request, int Bucket) : PeerMessage
{
    public static WireForm<WritesAsk> Form => new(
        2,
        static (ref to, ask) =>
        {
            to.Write(ask.Request);
            to.Write(ask.Bucket);
        },
        static (ref from) => new(from.ReadInt64(), Buckets.Read(ref from)));
}

/// <summary>The response to a <c>WritesAsk</c>.</summary>
/// <param name="Request">The ID of the request.</param>
/// <param name="Seen">
/// The responder's causal context (the writes that it has seen), without the writers that none of its cells refers to.
/// </param>
/// <param name="IsComplete">False while the responder is still copying the bucket.</param>
/// <param name="HasCopiedFromAll">True once the responder has copied the bucket from every other owner since it started.</param>
internal sealed record WritesTell(long Request, DotContext Seen, bool IsComplete, bool HasCopiedFromAll) : PeerMessage
{
    public static WireForm<WritesTell> Form => new(
        4,
        static (ref to, tell) =>
        {
            to.Write(tell.Request);
            tell.Seen.Write(ref to);
            to.Write(tell.IsComplete);
            to.Write(tell.HasCopiedFromAll);
        },
        static (ref from) => new(from.ReadInt64(), DotContext.Read(ref from), from.ReadBoolean(), from.ReadBoolean()));
}
