using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>Recognizes the idempotency keys that are drawn at random for a submission without one. They tell a person nothing.</summary>
internal static partial class DrawnKeys
{
    /// <summary>True for the forms that the C# client, the outbox and the web page draw.</summary>
    public static bool Has(string key) => Form().IsMatch(key);

    [GeneratedRegex(@"\A(?:(?:outbox-)?[0-9a-f]{32}|page-[0-9a-f]{32}-[0-9a-f]{1,16})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
