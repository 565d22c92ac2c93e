using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>Asks a workflow method what to do next.</summary>
/// <param name="Id">The ID that the decision gets if its answer is stored.</param>
/// <param name="After">The ID of the decision before it, or 0.</param>
/// <param name="TimeMs">The Unix time that the method sees.</param>
/// <param name="Inputs">What has happened since, in order.</param>
internal sealed record DecisionRequest(ulong Id, ulong After, long TimeMs, IReadOnlyList<DecisionInput> Inputs)
{
    private const int Fields = 4;

    public static void Write(ref MessagePackWriter writer, DecisionRequest request)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(request.Id);
        writer.Write(request.After);
        writer.Write(request.TimeMs);
        writer.WriteList(request.Inputs, DecisionInput.Write);
    }

    public static DecisionRequest Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new DecisionRequest(from.ReadUInt64(), from.ReadUInt64(), from.ReadCount(), from.ReadList(DecisionInput.Read)));
}
