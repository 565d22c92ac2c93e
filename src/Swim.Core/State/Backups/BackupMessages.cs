using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Backups;

/// <summary>Names a page of a snapshot that one owner has taken of a bucket.</summary>
/// <param name="Owner">Who keeps the snapshot.</param>
/// <param name="Snapshot">That owner's number for it.</param>
/// <param name="Number">Of the page, from 0.</param>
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

/// <summary>Asks for a page of a bucket. An owner that does not have the snapshot takes a new one, and gives its first page.</summary>
/// <param name="Number">Of the bucket.</param>
/// <param name="SinceMs">Zero for all cells; else only the submissions and events from that time on.</param>
/// <param name="Place">The default for the first page.</param>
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

    /// <summary>True where packs that no running owner can read are to be left out.</summary>
    public bool SkipsUnreadable { get; init; }

    internal override bool IsRead => true;

    internal override int OwnerLevel => LanguageLevel.OfBackups;

    internal override int Bucket => Number;

    internal override NodeId FirstAsked => Place.Owner;

    internal override TimeSpan OwnTime => OwnerChecks.Patience;
}

/// <summary>Some cells of a bucket.</summary>
/// <param name="Place">Which page this is.</param>
/// <param name="Frame">The cells, in no order.</param>
/// <param name="IsSealed">True where they come from history files.</param>
/// <param name="IsLast">True where the snapshot has no more.</param>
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

    /// <summary>On the last page of the first pass: how many unreadable workflows the snapshot has left out.</summary>
    public int LeftOut { get; init; }
}

/// <summary>Asks which writes of a bucket the receiver has.</summary>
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

/// <summary>The answer.</summary>
/// <param name="Request">The asker's number.</param>
/// <param name="Seen">The sender's context, without the writers that none of its cells names.</param>
/// <param name="IsComplete">False while the sender is still copying the bucket.</param>
/// <param name="HasCopiedFromAll">True once the sender has copied from each other owner of the bucket since its start.</param>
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
