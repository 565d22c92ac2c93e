using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Planning.Limits;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>The fields of the messages about priorities and limits. Reading throws what <see cref="Malformed.Covers"/> names.</summary>
internal static class SchedulingCodec
{
    public static void Write(ref MessagePackWriter writer, CreditDemand demand)
    {
        writer.Write(demand.PlannerEpoch);
        writer.Write(demand.ExecutorEpoch);
        writer.Write(demand.Demand);
        writer.Write(demand.Reserve);
        writer.Write(demand.Used);
        writer.Write(demand.Returned);
        if (demand.IsPlain) return;
        writer.Write(demand.Group);
        writer.WriteList(demand.Bids, WriteBid);
    }

    public static CreditDemand ReadDemand(ref MessagePackReader reader, bool isPlain)
    {
        var demand = new CreditDemand(
            reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64());
        if (!isPlain) demand = demand with { Group = reader.ReadCount(), Bids = reader.ReadList(ReadBid).ToArray() };
        Malformed.Unless(demand.Bids.Count <= Bid.ToldMax, "a demand has few bids");
        return demand;
    }

    public static void Write(ref MessagePackWriter writer, CreditGrant grant)
    {
        writer.Write(grant.ExecutorEpoch);
        writer.Write(grant.PlannerEpoch);
        writer.Write(grant.Granted);
        writer.Write(grant.Recall);
        if (grant.IsPlain) return;
        writer.Write(grant.Group);
        writer.Write(grant.Load.Spare);
        writer.Write((byte)grant.Load.Lowest);
        writer.Write(grant.Load.Preemptible);
        if (grant.Load.Waiting is { } waiting) writer.Write((byte)waiting);
        else writer.WriteNil();
        writer.Write(grant.Load.IsPreempting);
        writer.WriteList(grant.Keys, static (ref to, key) => to.Write(key));
    }

    public static CreditGrant ReadGrant(ref MessagePackReader reader, bool isPlain)
    {
        var grant = new CreditGrant(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadInt64(), reader.ReadBoolean());
        return isPlain ? grant : grant with
        {
            Group = reader.ReadCount(),
            Load = new SlotLoad(
                (int)reader.ReadCount(MemberMeta.SlotsMax), ReadPriority(ref reader), (int)reader.ReadCount(int.MaxValue),
                reader.TryReadNil() ? null : ReadPriority(ref reader), reader.ReadBoolean()),
            Keys = reader.ReadList(static (ref from) => from.ReadUInt64()).ToArray(),
        };
    }

    public static void Write(ref MessagePackWriter writer, Preempt preempt)
    {
        writer.Write(preempt.ExecutorEpoch);
        writer.Write(preempt.Group);
        writer.Write((byte)preempt.Priority);
    }

    public static Priority ReadPriority(ref MessagePackReader reader) => (Priority)reader.ReadCount((long)Priority.Background);

    public static void WriteAsk(ref MessagePackWriter writer, PermitAsk ask)
    {
        writer.WriteArrayHeader(15);
        WriteId(ref writer, ask.Id);
        writer.Write((byte)ask.Step);
        writer.Write(ask.Max);
        writer.Write((byte)ask.OnLimit);
        WritePrecedence(ref writer, ask.Precedence);
        writer.Write(ask.Submitted);
        writer.Write(ask.Task);
        writer.Write(ask.Left.Ticks);
    }

    public static void Write(ref MessagePackWriter writer, PermitAsks asks)
    {
        writer.Write(asks.SentTicks);
        writer.WriteList(asks.Asks, WriteAsk);
    }

    public static PermitAsk ReadAsk(ref MessagePackReader reader)
    {
        reader.ExpectFields(15);
        return new PermitAsk(
            ReadId(ref reader), (PermitStep)reader.ReadCount((long)PermitStep.Release), (int)reader.ReadCount(Limit.CountMax),
            (OnLimit)reader.ReadCount((long)OnLimit.CancelNew), ReadPrecedence(ref reader), reader.ReadUInt64(), ReadName(ref reader),
            ReadPeriod(ref reader));
    }

    public static void WriteAnswer(ref MessagePackWriter writer, PermitAnswer answer)
    {
        writer.WriteArrayHeader(8);
        WriteId(ref writer, answer.Id);
        writer.Write((byte)answer.Verdict);
        writer.Write(answer.AskedTicks);
        writer.Write(answer.Why);
    }

    public static PermitAnswer ReadAnswer(ref MessagePackReader reader)
    {
        reader.ExpectFields(8);
        return new PermitAnswer(
            ReadId(ref reader), (PermitVerdict)reader.ReadCount((long)PermitVerdict.Revoked), reader.ReadInt64(), reader.ReadText());
    }

    private static void WriteBid(ref MessagePackWriter writer, Bid bid)
    {
        writer.WriteArrayHeader(5);
        WritePrecedence(ref writer, bid.Precedence);
        writer.Write(bid.Count);
    }

    private static Bid ReadBid(ref MessagePackReader reader)
    {
        reader.ExpectFields(5);
        return new Bid(ReadPrecedence(ref reader), (int)reader.ReadCount(int.MaxValue));
    }

    private static void WritePrecedence(ref MessagePackWriter writer, Precedence precedence)
    {
        writer.Write((byte)precedence.Priority);
        writer.Write(precedence.SinceMs);
        writer.Write(precedence.Key);
        writer.Write(Math.Max(1, precedence.Weight));
    }

    private static Precedence ReadPrecedence(ref MessagePackReader reader) =>
        new(ReadPriority(ref reader), reader.ReadCount(), reader.ReadUInt64(), Math.Max(1, (int)reader.ReadCount(Fairness.WeightMax)));

    private static void WriteId(ref MessagePackWriter writer, PermitId id)
    {
        writer.Write(id.Key.Namespace);
        writer.Write(id.Key.Name);
        writer.Write(id.Key.Period.Ticks);
        id.Attempt.Write(ref writer);
        writer.Write(id.Ticket);
    }

    private static PermitId ReadId(ref MessagePackReader reader) => new(
        new LimitKey(ReadName(ref reader), ReadName(ref reader), ReadPeriod(ref reader)), AttemptId.Read(ref reader), reader.ReadUInt64());

    private static string ReadName(ref MessagePackReader reader) => reader.ReadText(bytesMax: 1_024);

    private static TimeSpan ReadPeriod(ref MessagePackReader reader) => new(reader.ReadCount(Limit.PeriodMax.Ticks));
}
