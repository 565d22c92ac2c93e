using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>One exchange with a workflow method: what it was told, and what it did.</summary>
internal sealed record Decision(ulong Id, long TimeMs, IReadOnlyList<DecisionInput> Inputs, IReadOnlyList<DecisionCommand> Commands)
{
    private const int Fields = 4;

    public static void Write(ref MessagePackWriter writer, Decision decision)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(decision.Id);
        writer.Write(decision.TimeMs);
        writer.WriteList(decision.Inputs, DecisionInput.Write);
        writer.WriteList(decision.Commands, DecisionCommand.Write);
    }

    public static Decision Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new Decision(
            from.ReadUInt64(), from.ReadCount(), from.ReadList(DecisionInput.Read), from.ReadList(DecisionCommand.Read)));
}
