namespace Swim.Client;

/// <summary>
/// Quotes names for the <c>swim</c> commands that messages suggest, so that pasting a command into a POSIX shell acts on the intended
/// object.
/// </summary>
internal static class ShellText
{
    /// <summary>Returns the option with a leading space, or nothing for the default namespace.</summary>
    public static string NamespaceOption(string name) =>
        name is "" or "default" ? "" : $" --namespace{(LooksLikeOption(name) ? '=' : ' ')}{Quoted(name)}";

    /// <summary>Returns a command's last argument together with its options, which have a leading space.</summary>
    public static string Argument(string name, string options = "") =>
        LooksLikeOption(name) ? $"{options} -- {Quoted(name)}".TrimStart() : Quoted(name) + options;

    /// <summary>Returns a command's last arguments. No option may follow them.</summary>
    public static string Arguments(params string[] values) =>
        (values.Any(LooksLikeOption) ? "-- " : "") + string.Join(' ', values.Select(Quoted));

    private static bool LooksLikeOption(string name) => name is ['-' or '/', ..];

    private static string Quoted(string name) =>
        name.All(static character => char.IsLetterOrDigit(character) || character is '_' or '-' or '.' or ':')
        ? name
        : $"'{name.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
