using Swim.Core.Primitives;

namespace Swim.Cli.Output;

/// <summary>Formats an enum value as the .proto files and the documentation spell it, without the enum's prefix.</summary>
public static class EnumText
{
    /// <summary>Returns <c>RETRY_WAIT</c> for <c>RetryWait</c>, for example.</summary>
    public static string Of<T>(T value)
        where T : struct, Enum => EnumName.Of(value);
}
