using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>
/// Stops the serialization of a value that wouldn't arrive as it was sent. The message contains names but no values. The serializer adds
/// the path, because this is a <see cref="JsonException"/>.
/// </summary>
[SuppressMessage("Design", "CA1032", Justification = "It is internal, and always has a reason.")]
internal sealed class LostDataException(string reason) : JsonException(reason)
{
    public override string Message => Path is { Length: > 2 } path ? $"At '{path.TrimStart('$', '.')}', {base.Message}" : base.Message;
}
