using System.Text.RegularExpressions;

namespace Swim.Node.Configuration;

/// <summary>What the flags of <c>swim node</c> are called in the configuration of an application.</summary>
internal static partial class SettingNames
{
    public const string Section = "Swim:Node";

    private static readonly Dictionary<string, string> ByFlag =
        NodeSettings.All.ToDictionary(static setting => setting.Option, static setting => $"{Section}:{KeyOf(setting)}");

    /// <summary><c>GrpcPort</c> for <c>--grpc-port</c>.</summary>
    public static string KeyOf(NodeSetting setting) =>
        string.Concat(setting.Name.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>A message for an application. What stands in quotes is a command or a user's text, and stays.</summary>
    public static string InPlaceOfFlags(string message) => !message.Contains("--", StringComparison.Ordinal)
        ? message
        : QuoteOrFlag().Replace(message, static found => ByFlag.GetValueOrDefault(found.Value, found.Value));

    [GeneratedRegex(@"(?<!\w)'[^']*'|(?<![\w-])--[a-z]+(-[a-z]+)*")]
    private static partial Regex QuoteOrFlag();
}
