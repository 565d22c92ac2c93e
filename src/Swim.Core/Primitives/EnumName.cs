namespace Swim.Core.Primitives;

/// <summary>The name of an enum value as the .proto files, the documentation and every message write it.</summary>
public static class EnumName
{
    /// <summary><c>RETRY_WAIT</c> for <c>RetryWait</c>.</summary>
    public static string Of<T>(T value)
        where T : struct, Enum =>
        string.Concat(value.ToString().Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{char.ToUpperInvariant(c)}"));

    /// <summary>The same as documents write it: <c>least_busy</c>.</summary>
    public static string Lower<T>(T value)
        where T : struct, Enum => Of(value).ToLowerInvariant();
}
