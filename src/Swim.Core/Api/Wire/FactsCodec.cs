using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Encodes <see cref="RunFacts"/> for messages between nodes, and for the rows of history files.</summary>
internal static class FactsCodec
{
    private static readonly WireForm<RunFacts> Form = new WireForm<RunFacts>(4, WriteFields, ReadFields)
        .Then(
            static facts => facts.OutputError.Length > 0,
            static (ref to, facts) => to.Write(facts.OutputError),
            static (ref from, facts) => facts with { OutputError = from.ReadText() })
        .Then(
            static facts => facts.Rollback is not null,
            static (ref to, facts) => RollbackView.Form.Write(ref to, facts.Rollback),
            static (ref from, facts) => facts with { Rollback = from.ReadOptional(RollbackView.Form.Read) });

    public static void Write(ref MessagePackWriter writer, RunFacts? facts) => Form.Write(ref writer, facts);

    public static RunFacts Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, RunFacts facts)
    {
        writer.WriteTexts(facts.Labels);
        writer.Write(facts.IsPaused);
        writer.WriteId(facts.Parent ?? default);
        ScheduleView.Form.Write(ref writer, facts.Schedule);
    }

    private static RunFacts ReadFields(ref MessagePackReader reader) =>
        new(reader.ReadTexts(), reader.ReadBoolean(), reader.ReadId().OrNull()) { Schedule = reader.ReadOptional(ScheduleView.Form.Read) };
}
