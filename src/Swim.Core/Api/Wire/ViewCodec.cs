using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Encodes <c>GetCommand</c> and its reply, a workflow's view, for messages between nodes. The users' names and the <c>RunFacts</c> are
/// carried in envelopes around the view.
/// </summary>
internal static class ViewCodec
{
    public static WireForm<GetCommand> Get => GetForm(acceptsDelta: false);

    /// <summary>The form of a command whose sender accepts a reply with only the changed tasks.</summary>
    public static WireForm<GetCommand> GetChanges => GetForm(acceptsDelta: true).OnlyIf(static get => get.AcceptsDelta);

    public static WireForm<Shown> Whole => ShownForm(isDelta: false);

    /// <summary>The form of a reply that has only the changed tasks.</summary>
    public static WireForm<Shown> Changes => ShownForm(isDelta: true).OnlyIf(static shown => shown.IsDelta);

    /// <summary>The envelope with the names of the users who submitted and cancelled the workflow.</summary>
    public static WireForm<Shown> WithNames(Packed.Writing<Reply> writeInner, Packed.Reading<Shown> readInner) => new WireForm<Shown>(
        3,
        (ref to, shown) =>
        {
            to.Write(shown.View.SubmittedBy);
            to.Write(shown.View.CancelledBy);
            writeInner(ref to, SetNames("", "", shown));
        },
        (ref from) => SetNames(from.ReadText(), from.ReadText(), readInner(ref from)))
        .OnlyIf(static shown => shown.View is not { SubmittedBy: "", CancelledBy: "" });

    /// <summary>The envelope with the workflow's <c>RunFacts</c>, such as its labels, pause and parent.</summary>
    public static WireForm<Shown> WithFacts(Packed.Writing<Reply> writeInner, Packed.Reading<Shown> readInner) => new WireForm<Shown>(
        2,
        (ref to, shown) =>
        {
            FactsCodec.Write(ref to, shown.View.Facts!);
            writeInner(ref to, SetFacts(null, shown));
        },
        (ref from) => SetFacts(FactsCodec.Read(ref from), readInner(ref from)))
        .OnlyIf(static shown => shown.View.Facts is not null);

    /// <summary>Writes the fields that precede the tasks of a view.</summary>
    public static void WriteHead(ref MessagePackWriter writer, WorkflowView view)
    {
        writer.WriteIdFields(view.Id);
        writer.Write(view.Namespace);
        writer.Write(view.Name);
        writer.Write((byte)view.State);
        writer.WriteArrayHeader(view.Tasks.Count);
    }

    /// <summary>Writes the fields that follow the tasks of a view.</summary>
    public static void WriteTail(ref MessagePackWriter writer, WorkflowView view, Packed.Writing<MergeReport?> writeMerges)
    {
        writer.Write(view.Output.Span);
        writer.Write(view.Layers);
        writer.Write(view.CreatedUnixMs);
        writer.Write(view.FinishedUnixMs);
        writer.Write((byte)view.Durable);
        writer.WriteIdFields(view.SupersededBy ?? default);
        writeMerges(ref writer, view.Merges);
    }

    private static WireForm<GetCommand> GetForm(bool acceptsDelta) => CommandForm.Of<GetCommand>(
        3,
        static (ref to, get) =>
        {
            to.Write(get.Wait.Ticks);
            to.Write(get.Known);
            to.Write(get.Task);
        },
        (ref from, namespaceName, id) => new(namespaceName, id, new TimeSpan(from.ReadCount(TimeSpan.TicksPerHour)), from.ReadUInt64())
        {
            Task = from.ReadText(),
            AcceptsDelta = acceptsDelta,
        })
        .Then(
            static get => get.Page is not null,
            static (ref to, get) => to.WritePage(get.Page),
            static (ref from, get) => get with { Page = from.ReadPage() })
        .Then(
            static get => get.FollowsChain,
            static (ref to, get) => to.Write(get.FollowsChain),
            static (ref from, get) => get with { FollowsChain = from.ReadBoolean() })
        .Then(
            static get => get.IsUrgent,
            static (ref to, get) => to.Write(get.IsUrgent),
            static (ref from, get) => get with { IsUrgent = from.ReadBoolean() })
        .Then(
            static get => get.OmitsOutputs,
            static (ref to, get) => to.Write(get.OmitsOutputs),
            static (ref from, get) => get with { OmitsOutputs = from.ReadBoolean() });

    private static WireForm<Shown> ShownForm(bool isDelta) => new WireForm<Shown>(
        14,
        static (ref to, shown) =>
        {
            WriteHead(ref to, shown.View);
            foreach (var task in shown.View.Tasks) TaskViewCodec.Write(ref to, task);
            WriteTail(ref to, shown.View, MergeReportCodec.Write);
        },
        (ref from) => new(ReadView(ref from)) { IsDelta = isDelta })
        .Then(
            static shown => shown.Page is not null,
            static (ref to, shown) => to.WritePage(shown.Page),
            static (ref from, shown) => shown with { Page = from.ReadPage() })
        .Then(
            static shown => shown.View.Brief is not null,
            static (ref to, shown) => RunBrief.Form.Write(ref to, shown.View.Brief),
            static (ref from, shown) => shown with { View = shown.View with { Brief = from.ReadOptional(RunBrief.Form.Read) } });

    private static WorkflowView ReadView(ref MessagePackReader reader) => new(
        reader.ReadIdFields(), reader.ReadText(), reader.ReadText(), (WorkflowState)reader.ReadByte(), reader.ReadList(TaskViewCodec.Read),
        reader.ReadBinary(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64(), (AckLevel)reader.ReadByte(),
        reader.ReadIdFields().OrNull())
    {
        Merges = MergeReportCodec.Read(ref reader),
    };

    private static void WritePage(this ref MessagePackWriter writer, (int, int)? page)
    {
        if (page is { } pair) writer.WritePair(pair);
        else writer.WriteNil();
    }

    private static (int, int)? ReadPage(this ref MessagePackReader reader) => reader.TryReadNil() ? null : reader.ReadPair();

    private static Shown SetNames(string submitter, string canceller, Shown shown) =>
        shown with { View = shown.View with { SubmittedBy = submitter, CancelledBy = canceller } };

    private static Shown SetFacts(RunFacts? facts, Shown shown) => shown with { View = shown.View with { Facts = facts } };
}
