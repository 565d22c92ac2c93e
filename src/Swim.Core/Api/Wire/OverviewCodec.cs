using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Encodes the command and the reply for the dashboard's overview, for messages between nodes. A slot here is one interval of the
/// overview's time series.
/// </summary>
internal static class OverviewCodec
{
    private static readonly WireForm<SlotTally> SlotForm = new WireForm<SlotTally>(
        3,
        static (ref to, slot) =>
        {
            to.Write(slot.Succeeded);
            to.Write(slot.Failed);
            to.Write(slot.Open);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadIndex(), from.ReadIndex()))
        .Then(
            static slot => slot.Scheduled > 0,
            static (ref to, slot) => to.Write(slot.Scheduled),
            static (ref from, slot) => slot with { Scheduled = from.ReadIndex() });

    private static readonly WireForm<FailureTally> FailureForm = new(
        3,
        static (ref to, group) =>
        {
            to.Write(group.Count);
            RunFailure.Form.Write(ref to, group.Latest);
            to.Write(group.LatestUnixMs);
        },
        static (ref from) => new(from.ReadIndex(), RunFailure.Form.Read(ref from), from.ReadInt64()));

    private static readonly WireForm<ToolTally> ToolForm = new(
        3,
        static (ref to, tool) =>
        {
            to.Write(tool.Tool);
            to.Write(tool.Waiting);
            to.Write(tool.Unserved);
        },
        static (ref from) => new(from.ReadText(), from.ReadIndex(), from.ReadIndex()));

    private static readonly WireForm<LabelQuery> QueryForm = new(
        2,
        static (ref to, query) =>
        {
            to.Write(query.Label);
            to.Write(query.FlagLabel);
        },
        static (ref from) => new(from.ReadText(), from.ReadText()));

    private static readonly WireForm<LabelCount> LabelCountForm = new(
        9,
        static (ref to, count) =>
        {
            to.Write((byte)count.Group.State);
            to.Write((byte)count.Group.Activity);
            to.Write(count.Group.Value);
            to.Write(count.Group.IsPaused);
            to.Write(count.Group.IsAtStartWithFlag);
            to.WriteIdFields(count.Group.Running);
            to.Write(count.Group.TimeMs);
            to.Write(count.Count);
        },
        static (ref from) => new(
            new((WorkflowState)from.ReadByte(), (RunActivity)from.ReadByte(), from.ReadText())
            {
                IsPaused = from.ReadBoolean(),
                IsAtStartWithFlag = from.ReadBoolean(),
                Running = from.ReadIdFields(),
                TimeMs = from.ReadInt64(),
            },
            from.ReadIndex()));

    private static readonly WireForm<OverviewPart> PartForm = new WireForm<OverviewPart>(
        7,
        static (ref to, part) =>
        {
            to.Write(part.FirstBucket);
            to.Write(part.LastSlot);
            SlotForm.WriteList(ref to, part.Slots);
            to.WriteList(part.Concerned, static (ref inner, count) => inner.Write(count));
            FailureForm.WriteList(ref to, part.Failures);
            ToolForm.WriteList(ref to, part.Tools);
            to.WriteTexts(part.Namespaces);
        },
        static (ref from) => new(
            from.ReadIndex(), from.ReadCount(), from.ReadList(SlotForm.Read, OverviewPart.SlotCount),
            from.ReadList(static (ref inner) => inner.ReadIndex()), from.ReadList(FailureForm.Read, OverviewPart.ListedMax),
            from.ReadList(ToolForm.Read, OverviewPart.ListedMax), from.ReadTexts()))
        .Then(
            static part => part.Activities.Count > 0,
            static (ref to, part) => to.WriteList(part.Activities, static (ref inner, count) => inner.Write(count)),
            static (ref from, part) => part with { Activities = from.ReadList(static (ref inner) => inner.ReadIndex()) })
        .Then(
            static part => part.LabelCounts is not null,
            static (ref to, part) => to.WriteOptional(part.LabelCounts, LabelCountForm.WriteList),
            static (ref from, part) => part with
            {
                LabelCounts = from.ReadOptional(static (ref inner) => inner.ReadList(LabelCountForm.Read, LabelCount.GroupsMax)),
            });

    public static WireForm<OverviewCommand> Command => CommandForm.Of<OverviewCommand>(
        1, static (ref to, command) => to.Write(command.Buckets.Bytes),
        static (ref from, namespaceName, _) => new(namespaceName, from.ReadBuckets()))
        .Then(
            static command => command.Labels is not null,
            static (ref to, command) => QueryForm.Write(ref to, command.Labels),
            static (ref from, command) => command with { Labels = from.ReadOptional(QueryForm.Read) });

    public static WireForm<Overview> Reply => new(
        3,
        static (ref to, overview) =>
        {
            PartForm.WriteList(ref to, overview.Parts);
            to.Write(overview.HasMore);
            to.Write(overview.Missing.Bytes);
        },
        static (ref from) => new(from.ReadList(PartForm.Read, ListCommand.LimitMax), from.ReadBoolean(), from.ReadBuckets()));
}
