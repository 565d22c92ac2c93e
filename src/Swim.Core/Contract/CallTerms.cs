using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What an attempt needs that does not follow from its ID.</summary>
/// <param name="IdempotencyKey">Takes the place of <see cref="AttemptId.IdempotencyKey"/>.</param>
/// <param name="SecretMark">Stands before <c>[name]</c> wherever the arguments have a secret; empty where they have none.</param>
/// <param name="Namespace">Whose secrets those are.</param>
public sealed record CallTerms(ulong IdempotencyKey, string SecretMark, string Namespace)
{
    internal static CallTerms Read(ref MessagePackReader reader) => new(reader.ReadUInt64(), reader.ReadText(), reader.ReadText());

    internal void Write(ref MessagePackWriter writer)
    {
        writer.Write(IdempotencyKey);
        writer.Write(SecretMark);
        writer.Write(Namespace);
    }
}
