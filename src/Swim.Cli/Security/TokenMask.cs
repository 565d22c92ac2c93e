using System.Text.RegularExpressions;

namespace Swim.Cli.Security;

/// <summary>Errors repeat what was typed, and end up in logs. A token that stood in the wrong place must not.</summary>
internal static partial class TokenMask
{
    public static string Apply(string message) => Token().Replace(message, "$1...");

    [GeneratedRegex("(swim[ju]_)[A-Za-z0-9_-]{20,}")]
    private static partial Regex Token();
}
