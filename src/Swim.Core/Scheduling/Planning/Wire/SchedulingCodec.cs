using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Serializes the messages about slot credits, preemption, and the permits of concurrency and rate limits. Each credit message has a short
/// form, which is used when it needs no other fields.
/// </summary>
internal static class SchedulingCodec
{
    private static readonly WireForm<Bid> BidForm = new WireForm<Bid>(
        5,
        static (ref to, bid) =>
        {
            WritePrecedence(ref to, bid.Precedence);
            to.Write(bid.Count);
        },
        static (ref from) => new(ReadPrecedence(ref from), from.ReadIndex()))
        .Then(
            static bid => bid.AgedBy > 0,
            static (ref to, bid) => to.Write(bid.AgedBy),
            static (ref from, bid) => bid with { AgedBy = (int)from.ReadCount((int)Priority.Background) });

    private static readonly WireForm<PermitAsk> AskForm = new WireForm<PermitAsk>(
        15,
        static (ref to, ask) =>
        {
            WriteId(ref to, ask.Id);
            to.Write((byte)ask.Step);
            to.Write(ask.Max);
            to.Write((byte)ask.OnLimit);
            WritePrecedence(ref to, ask.Precedence);
            to.Write(ask.Submitted);
            to.Write(ask.Task);
            to.Write(ask.Left.Ticks);
        },
        static (ref from) => new(
            ReadId(ref from), (PermitStep)from.ReadCount((long)PermitStep.Release), (int)from.ReadCount(Limit.CountMax),
            (OnLimit)from.ReadCount((long)OnLimit.CancelNew), ReadPrecedence(ref from), from.ReadUInt64(), ReadName(ref from),
            ReadPeriod(ref from)))
        .Then(
            static ask => ask.IsAdaptive,
            static (ref to, ask) => to.Write(ask.IsAdaptive),
            static (ref from, ask) => ask with { IsAdaptive = from.ReadBoolean() })
        .Then(
            static ask => ask.End != AttemptHealth.Unknown,
            static (ref to, ask) => to.Write((byte)ask.End),
            static (ref from, ask) => ask with { End = (AttemptHealth)from.ReadCount((long)AttemptHealth.Bad) })
        .Then(
            static ask => ask.MaskedKey.Length > 0,
            static (ref to, ask) => to.Write(ask.MaskedKey),
            static (ref from, ask) => ask with { MaskedKey = ReadName(ref from) });

    private static readonly WireForm<PermitAnswer> AnswerForm = new(
        8,
        static (ref to, answer) =>
        {
            WriteId(ref to, answer.Id);
            to.Write((byte)answer.Verdict);
            to.Write(answer.AskedTicks);
            to.Write(answer.Why);
        },
        static (ref from) =>
            new(ReadId(ref from), (PermitVerdict)from.ReadCount((long)PermitVerdict.Revoked), from.ReadInt64(), from.ReadText()));

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.CreditDemand,
            new WireForm<CreditDemand>(6, WriteDemand, ReadDemand).OnlyIf(static message => message.IsPlain));
        table.Add(MessageType.CreditGrant,
            new WireForm<CreditGrant>(4, WriteGrant, ReadGrant).OnlyIf(static message => message.IsPlain));

        table.Add(MessageType.CreditDemandWithBids, new WireForm<CreditDemand>(
            8,
            static (ref to, demand) =>
            {
                WriteDemand(ref to, demand);
                to.Write(demand.Group);
                BidForm.WriteList(ref to, demand.Bids);
            },
            static (ref from) => ReadDemand(ref from) with { Group = from.ReadCount(), Bids = from.ReadList(BidForm.Read, Bid.ToldMax) }));

        table.Add(MessageType.CreditGrantWithLoad, new WireForm<CreditGrant>(
            11,
            static (ref to, grant) =>
            {
                WriteGrant(ref to, grant);
                to.Write(grant.Group);
                to.Write(grant.Load.Spare);
                to.Write((byte)grant.Load.Lowest);
                to.Write(grant.Load.Preemptible);
                WritePriority(ref to, grant.Load.Waiting);
                to.Write(grant.Load.IsPreempting);
                to.WriteList(grant.Keys, static (ref inner, key) => inner.Write(key));
            },
            static (ref from) => ReadGrant(ref from) with
            {
                Group = from.ReadCount(),
                Load = new SlotLoad(
                    (int)from.ReadCount(MemberMeta.SlotsMax), ReadPriority(ref from), from.ReadIndex(), ReadPriorityOrNil(ref from),
                    from.ReadBoolean()),
                Keys = from.ReadList(static (ref inner) => inner.ReadUInt64()),
            }));

        table.Add(MessageType.Preempt, new WireForm<Preempt>(
            3,
            static (ref to, preempt) =>
            {
                to.Write(preempt.ExecutorEpoch);
                to.Write(preempt.Group);
                to.Write((byte)preempt.Priority);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadCount(), ReadPriority(ref from))));

        table.Add(MessageType.PermitAsks, new WireForm<PermitAsks>(
            2,
            static (ref to, asks) =>
            {
                to.Write(asks.SentTicks);
                AskForm.WriteList(ref to, asks.Asks);
            },
            static (ref from) => new(from.ReadInt64(), from.ReadList(AskForm.Read))));

        table.Add(MessageType.PermitAnswers, new WireForm<PermitAnswers>(
            1,
            static (ref to, answers) => AnswerForm.WriteList(ref to, answers.Answers),
            static (ref from) => new(from.ReadList(AnswerForm.Read))));
        LimitHandoverCodec.AddTo(table);
    }

    public static void WritePriority(ref MessagePackWriter writer, Priority? priority)
    {
        if (priority is null) writer.WriteNil();
        else writer.Write((byte)priority);
    }

    public static Priority? ReadPriorityOrNil(ref MessagePackReader reader) => reader.TryReadNil() ? null : ReadPriority(ref reader);

    private static Priority ReadPriority(ref MessagePackReader reader) => (Priority)reader.ReadCount((long)Priority.Background);

    private static void WriteDemand(ref MessagePackWriter writer, CreditDemand demand)
    {
        writer.Write(demand.PlannerEpoch);
        writer.Write(demand.ExecutorEpoch);
        writer.Write(demand.Demand);
        writer.Write(demand.Reserve);
        writer.Write(demand.Used);
        writer.Write(demand.Returned);
    }

    private static CreditDemand ReadDemand(ref MessagePackReader reader) =>
        new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadCount(), reader.ReadCount());

    private static void WriteGrant(ref MessagePackWriter writer, CreditGrant grant)
    {
        writer.Write(grant.ExecutorEpoch);
        writer.Write(grant.PlannerEpoch);
        writer.Write(grant.Granted);
        writer.Write(grant.Recall);
    }

    private static CreditGrant ReadGrant(ref MessagePackReader reader) =>
        new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadCount(), reader.ReadBoolean());

    private static void WritePrecedence(ref MessagePackWriter writer, Precedence precedence)
    {
        writer.Write((byte)precedence.Priority);
        writer.Write(precedence.SinceMs);
        writer.Write(precedence.Key);
        writer.Write(Math.Max(1, precedence.Weight));
    }

    private static Precedence ReadPrecedence(ref MessagePackReader reader) =>
        new(ReadPriority(ref reader), reader.ReadCount(), reader.ReadUInt64(), Math.Max(1, (int)reader.ReadCount(Fairness.WeightMax)));

    public static void WriteId(ref MessagePackWriter writer, PermitId id)
    {
        writer.Write(id.Key.Namespace);
        writer.Write(id.Key.Name);
        writer.Write(id.Key.Period.Ticks);
        id.Attempt.Write(ref writer);
        writer.Write(id.Ticket);
    }

    public static PermitId ReadId(ref MessagePackReader reader) => new(
        new LimitKey(ReadName(ref reader), ReadName(ref reader), ReadPeriod(ref reader)), AttemptId.Read(ref reader), reader.ReadUInt64());

    private static string ReadName(ref MessagePackReader reader) => reader.ReadText(bytesMax: 1_024);

    public static TimeSpan ReadPeriod(ref MessagePackReader reader) => new(reader.ReadCount(Limit.PeriodMax.Ticks));
}
