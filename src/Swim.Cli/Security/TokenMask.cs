using System.Text.RegularExpressions;

namespace Swim.Cli.Security;

/// <summary>
/// Hides tokens in error messages. Errors often repeat the user's input and end up in logs, so a token that was passed in the wrong place
/// could otherwise leak.
/// </summary>
internal static partial class TokenMask
{
    public static string Apply(string message) => Token().Replace(message, "$1...");

    [GeneratedRegex("(swim[ju]_)[A-Za-z0-9_-]{20,}")]
    private static partial Regex Token();
}
