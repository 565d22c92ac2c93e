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
            static (ref from, part) => part with { Activities = from.ReadList(static (ref inner) => inner.ReadIndex()) });

    public static WireForm<OverviewCommand> Command => CommandForm.Of<OverviewCommand>(
        1, static (ref to, command) => to.Write(command.Buckets.Bytes),
        static (ref from, namespaceName, _) => new(namespaceName, from.ReadBuckets()));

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
