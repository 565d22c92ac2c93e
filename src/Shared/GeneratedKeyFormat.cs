using System.Text.RegularExpressions;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Recognizes the idempotency keys that clients generate at random for a submission that has no key. Such keys mean nothing to a person, so
/// they aren't displayed, and they can't conflict, so they need no quorum check. Swim.Client compiles this file too.
/// </summary>
internal static partial class GeneratedKeyFormat
{
    /// <summary>Returns true if the key has one of the formats that the C# client, the outbox and the dashboard generate.</summary>
    public static bool Matches(string key) => Pattern().IsMatch(key);

    [GeneratedRegex(@"\A(?:(?:outbox-)?[0-9a-f]{32}|page-[0-9a-f]{32}-[0-9a-f]{1,16})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
