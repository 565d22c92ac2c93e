namespace Swim.Core.Primitives;

/// <summary>Formats the name of an enum value in the style of the .proto files, the documentation and all messages.</summary>
internal static class EnumName
{
    /// <summary>Returns the name in uppercase snake case, such as <c>RETRY_WAIT</c> for <c>RetryWait</c>.</summary>
    public static string Of<T>(T value)
        where T : struct, Enum =>
        string.Concat(value.ToString().Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{char.ToUpperInvariant(c)}"));

    /// <summary>Returns the name in lowercase snake case, as workflow documents write it, such as <c>least_busy</c>.</summary>
    public static string Lower<T>(T value)
        where T : struct, Enum => Of(value).ToLowerInvariant();
}
