using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The values that an executor needs to run an attempt, but can't derive from the attempt's ID. The planner sends them with the attempt.
/// </summary>
/// <param name="IdempotencyKey">The idempotency key to use instead of <see cref="AttemptId.IdempotencyKey"/>.</param>
/// <param name="SecretMark">
/// The marker that precedes <c>[name]</c> wherever the executor must insert a secret into the arguments. It is empty if the arguments use
/// no secrets.
/// </param>
/// <param name="Namespace">The namespace in which to look up the secrets.</param>
internal sealed record CallTerms(ulong IdempotencyKey, string SecretMark, string Namespace)
{
    internal static CallTerms Read(ref MessagePackReader reader) => new(reader.ReadUInt64(), reader.ReadText(), reader.ReadText());

    internal void Write(ref MessagePackWriter writer)
    {
        writer.Write(IdempotencyKey);
        writer.Write(SecretMark);
        writer.Write(Namespace);
    }
}
