namespace Swim.Client;

/// <summary>
/// Recognizes a setting that still has its quotation marks, as after <c>docker run --env-file</c>. It is rejected, because the marks would
/// silently become part of a name or a path.
/// </summary>
internal static class QuotedText
{
    /// <summary>The error message, which follows the setting's name. It doesn't include the value, which may be a secret.</summary>
    public const string Error = "starts with a quotation mark: remove the quotes around it.";

    public static bool IsQuoted(string? text) => text.AsSpan().TrimStart() is ['"' or '\'' or '“' or '„' or '‘' or '‚' or '«', ..];
}
