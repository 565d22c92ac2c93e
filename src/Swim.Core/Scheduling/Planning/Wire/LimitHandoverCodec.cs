using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>Serializes the messages that hand the counts of limits over to a new owner.</summary>
internal static class LimitHandoverCodec
{
    private static readonly WireForm<IssuedPermit> PermitForm = new(
        6,
        static (ref to, permit) =>
        {
            SchedulingCodec.WriteId(ref to, permit.Id);
            to.Write(permit.Planner.Value);
        },
        static (ref from) => new(SchedulingCodec.ReadId(ref from), from.ReadNode()));

    private static readonly WireForm<CountedPermit> CountedForm = new(
        3,
        static (ref to, counted) =>
        {
            PermitForm.Write(ref to, counted.Permit);
            to.Write(counted.Left.Ticks);
            to.Write(counted.RateMax);
        },
        static (ref from) => new(PermitForm.Read(ref from), SchedulingCodec.ReadPeriod(ref from), (int)from.ReadCount(Limit.CountMax)));

    private static readonly WireForm<EndedProcess> ProcessForm = new(
        3,
        static (ref to, process) =>
        {
            to.Write(process.Node.Value);
            to.Write(process.Epoch);
            to.Write(process.Left.Ticks);
        },
        static (ref from) => new(from.ReadNode(), from.ReadUInt64(), SchedulingCodec.ReadPeriod(ref from)));

    private static readonly WireForm<LimitCounts> CountsForm = new(
        4,
        static (ref to, counts) =>
        {
            CountedForm.WriteList(ref to, counts.Permits);
            ProcessForm.WriteList(ref to, counts.Crashes);
            ProcessForm.WriteList(ref to, counts.Farewells);
            to.Write(counts.StartupWait.Ticks);
        },
        static (ref from) => new(
            from.ReadList(CountedForm.Read), from.ReadList(ProcessForm.Read), from.ReadList(ProcessForm.Read),
            SchedulingCodec.ReadPeriod(ref from)));

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.LimitCountsAsk, new WireForm<LimitCountsAsk>(
            3,
            static (ref to, ask) =>
            {
                to.Write(ask.Round);
                to.Write(ask.Members);
                to.Write(ask.Buckets.Bytes);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadUInt64(), from.ReadBuckets())));

        table.Add(MessageType.LimitCountsTell, new WireForm<LimitCountsTell>(
            2,
            static (ref to, tell) =>
            {
                to.Write(tell.Round);
                CountsForm.Write(ref to, tell.Counts);
            },
            static (ref from) => new(from.ReadUInt64(), CountsForm.Read(ref from))));

        table.Add(MessageType.LimitFarewell, new WireForm<LimitFarewell>(
            2,
            static (ref to, farewell) =>
            {
                to.Write(farewell.Epoch);
                CountsForm.Write(ref to, farewell.Counts);
            },
            static (ref from) => new(from.ReadUInt64(), CountsForm.Read(ref from))));

        table.Add(MessageType.LimitFarewellAck, new WireForm<LimitFarewellAck>(
            1, static (ref to, ack) => to.Write(ack.Epoch), static (ref from) => new(from.ReadUInt64())));

        table.Add(MessageType.PermitQuery, new WireForm<PermitQuery>(
            2,
            static (ref to, query) =>
            {
                to.Write(query.Owner.Value);
                PermitForm.WriteList(ref to, query.Permits);
            },
            static (ref from) => new(from.ReadNode(), from.ReadList(PermitForm.Read))));

        table.Add(MessageType.PermitsEnded, new WireForm<PermitsEnded>(
            1,
            static (ref to, ended) => PermitForm.WriteList(ref to, ended.Permits),
            static (ref from) => new(from.ReadList(PermitForm.Read))));
    }
}
