using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Api.Wire;

/// <summary>
/// Encodes <see cref="RunFacts"/> for messages between nodes. Each <c>Then</c> adds an optional field for nodes of that language level
/// (feature version) or higher. Release 0.3 has no field for the error of a workflow's output, so older nodes get that error as a label. It
/// can't collide with a real label, whose name never contains a dollar sign.
/// </summary>
internal static class FactsCodec
{
    private const string ErrorLabel = "$output_error=";

    private static readonly WireForm<RunFacts> Form = new WireForm<RunFacts>(4, WriteFields, ReadFields)
        .Then(
            LanguageLevel.SkipsFields,
            static facts => facts.OutputError.Length > 0,
            static (ref to, facts) => to.Write(facts.OutputError),
            static (ref from, facts) => facts with { OutputError = from.ReadText() })
        .Then(
            LanguageLevel.SkipsFields,
            static facts => facts.Rollback is not null,
            static (ref to, facts) => RollbackView.Form.Write(ref to, facts.Rollback, LanguageLevel.Spoken),
            static (ref from, facts) => facts with { Rollback = from.ReadOptional(RollbackView.Form.Read) });

    public static void Write(ref MessagePackWriter writer, RunFacts? facts, int level) => Form.Write(ref writer, facts, level);

    public static RunFacts Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, RunFacts facts, int level)
    {
        var isErrorALabel = level < LanguageLevel.SkipsFields && facts.OutputError.Length > 0;
        writer.WriteTexts(isErrorALabel ? [.. facts.Labels, ErrorLabel + facts.OutputError] : facts.Labels);
        writer.Write(facts.IsPaused);
        writer.WriteId(facts.Parent ?? default);
        ScheduleView.Form.Write(ref writer, facts.Schedule, level);
    }

    private static RunFacts ReadFields(ref MessagePackReader reader)
    {
        var labels = reader.ReadTexts().ToLookup(static label => label.StartsWith(ErrorLabel, StringComparison.Ordinal));
        return new RunFacts([.. labels[false]], reader.ReadBoolean(), reader.ReadId().OrNull())
        {
            Schedule = reader.ReadOptional(ScheduleView.Form.Read),
            OutputError = labels[true].FirstOrDefault(ErrorLabel)[ErrorLabel.Length..],
        };
    }
}
