using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Encodes list commands and their pages for messages between nodes. A list of schedules has no message type of its own, and is sent as a
/// special search for workflows.
/// </summary>
internal static class ListCodec
{
    private static readonly WireForm<WorkflowSummary> SummaryForm = new WireForm<WorkflowSummary>(
        10,
        static (ref to, summary) =>
        {
            to.WriteIdFields(summary.Place.Id);
            to.Write(summary.Place.Created.Value);
            to.Write(summary.Name);
            to.Write((byte)summary.State);
            to.Write(summary.Tasks);
            to.Write(summary.TasksDone);
            to.Write(summary.TasksFailed);
            to.Write(summary.FinishedUnixMs);
            MergeReportCodec.Write(ref to, summary.Merges);
        },
        static (ref from) => new(
            new ListPlace(Id: from.ReadIdFields(), Created: new HlcTimestamp(from.ReadUInt64())), from.ReadText(),
            (WorkflowState)from.ReadByte(), from.ReadInt32(), from.ReadInt32(), from.ReadInt32(), from.ReadInt64())
        {
            Merges = MergeReportCodec.Read(ref from),
        })
        .Then(
            static summary => summary.Facts is not null,
            static (ref to, summary) => FactsCodec.Write(ref to, summary.Facts),
            static (ref from, summary) => summary with { Facts = from.ReadOptional(FactsCodec.Read) })
        .Then(
            static summary => summary.Details is not null,
            static (ref to, summary) => RunDetails.Form.Write(ref to, summary.Details),
            static (ref from, summary) => summary with { Details = from.ReadOptional(RunDetails.Form.Read) })
        .Then(
            static summary => summary.Brief is not null,
            static (ref to, summary) => RunBrief.Form.Write(ref to, summary.Brief),
            static (ref from, summary) => summary with { Brief = from.ReadOptional(RunBrief.Form.Read) });

    public static WireForm<ListCommand> List => CommandForm.Of<ListCommand>(7, Write, Read, static list => (list.Namespace, list.After.Id))
        .Then(
            static list => list.Search is not null,
            static (ref to, list) => to.WriteOptional(list.Search, static (ref inner, search) => search.Write(ref inner)),
            static (ref from, list) => list with { Search = from.ReadOptional(RunSearch.Read) })
        .Then(
            static list => list.WithDetails,
            static (ref to, list) => to.Write(list.WithDetails),
            static (ref from, list) => list with { WithDetails = from.ReadBoolean() })
        .Then(
            static list => list.Focus is not null,
            static (ref to, list) => RunFocus.Form.Write(ref to, list.Focus),
            static (ref from, list) => list with { Focus = from.ReadOptional(RunFocus.Form.Read) })
        .Then(
            static list => list.Activities != 0,
            static (ref to, list) => to.Write(list.Activities),
            static (ref from, list) => list with { Activities = from.ReadByte() })
        .Then(
            static list => list.Key.Length > 0,
            static (ref to, list) => to.Write(list.Key),
            static (ref from, list) => list with { Key = from.ReadText(1_024) })
        .Then(
            static list => list.Finished.IsSet,
            static (ref to, list) => list.Finished.Write(ref to),
            static (ref from, list) => list with { Finished = TimeFilter.Read(ref from) })
        .Then(
            static list => list.Due.IsSet,
            static (ref to, list) => list.Due.Write(ref to),
            static (ref from, list) => list with { Due = TimeFilter.Read(ref from) })
        .Then(
            static list => list.Text.Length > 0,
            static (ref to, list) => to.Write(list.Text),
            static (ref from, list) => list with { Text = from.ReadText(4 * ListCommand.TextLengthMax) })
        .Then(
            static list => list.IsByDueTime,
            static (ref to, list) => to.Write(list.IsByDueTime),
            static (ref from, list) => list with { IsByDueTime = from.ReadBoolean() });

    public static WireForm<Listed> Page => new WireForm<Listed>(
        3,
        static (ref to, page) =>
        {
            SummaryForm.WriteList(ref to, page.Workflows);
            to.Write(page.HasMore);
            to.Write(page.Missing.Bytes);
        },
        static (ref from) => new(from.ReadList(SummaryForm.Read, ListCommand.LimitMax), from.ReadBoolean(), from.ReadBuckets()))
        .Then(
            static page => page.SearchedTo is not null,
            static (ref to, page) => WritePosition(ref to, page.SearchedTo),
            static (ref from, page) => page with { SearchedTo = ReadPosition(ref from) });

    /// <summary>Converts a list of schedules to the form in which it is sent. <c>FromWire</c> converts it back.</summary>
    public static Command ToWire(Command command) => command is ListSchedulesCommand list
        ? new ListCommand(list.Namespace, list.After, list.Limit, 0, list.NamePart, "", list.Buckets)
        {
            Search = new(list.DeclaredBy.Length > 0 ? [list.DeclaredBy] : []) { IsOfSchedules = true },
            Key = list.NamesOfTool,
        }
        : command;

    public static Command FromWire(Command command) => command is ListCommand { Search.IsOfSchedules: true } list
        ? new ListSchedulesCommand(list.Namespace, list.After, list.Limit, list.Buckets)
        {
            NamePart = list.NamePrefix,
            NamesOfTool = list.Key,
            DeclaredBy = list.Search.Labels is [var application] ? application : "",
        }
        : command;

    public static Reply ToWire(Reply reply) =>
        reply is SchedulesListed page ? new Listed([.. page.Schedules.Select(ToWire)], page.HasMore, page.Missing) : reply;

    /// <summary>An empty page looks the same for workflows and schedules, so it stays a page of workflows.</summary>
    public static Reply FromWire(Reply reply) =>
        reply is Listed { Workflows: [_, ..] all } page && all.All(static row => row.Facts?.Schedule is not null)
            ? new SchedulesListed([.. all.Select(row => new ListedSchedule(row.Place, row.Facts!.Schedule!))], page.HasMore, page.Missing)
            : reply;

    private static WorkflowSummary ToWire(ListedSchedule schedule) =>
        new(schedule.Place, "", default, 0, 0, 0, 0) { Facts = new RunFacts([], false, null) { Schedule = schedule.View } };

    private static void WritePosition(ref MessagePackWriter writer, ListPlace? position)
    {
        if (position is not var (created, id))
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(3);
        writer.Write(created.Value);
        writer.WriteIdFields(id);
    }

    private static ListPlace? ReadPosition(ref MessagePackReader reader)
    {
        if (reader.TryReadNil()) return null;
        reader.ExpectFields(3);
        return new ListPlace(new HlcTimestamp(reader.ReadUInt64()), reader.ReadIdFields());
    }

    private static void Write(ref MessagePackWriter writer, ListCommand list)
    {
        writer.Write(list.After.Created.Value);
        writer.Write(list.Limit);
        writer.Write(list.States);
        writer.Write(list.NamePrefix);
        writer.Write(list.IdPrefix);
        writer.Write(list.Buckets.Bytes);
        writer.Write(list.MergedSinceUnixMs);
    }

    private static ListCommand Read(ref MessagePackReader reader, string @namespace, WorkflowId after)
    {
        var position = new ListPlace(new HlcTimestamp(reader.ReadUInt64()), after);
        var list = new ListCommand(
            @namespace, position, reader.ReadInt32(), reader.ReadUInt16(), reader.ReadText(), reader.ReadText(), reader.ReadBuckets())
        {
            MergedSinceUnixMs = reader.ReadInt64(),
        };
        var limitMax = list.MergedSinceUnixMs < 0 ? ListCommand.LimitMax : ListCommand.MergedLimitMax;
        Malformed.ThrowUnless(list.Limit >= 1 && list.Limit <= limitMax, "a page is within its limits");
        return list;
    }
}
