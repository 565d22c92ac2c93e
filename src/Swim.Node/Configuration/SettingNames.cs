using System.Text.RegularExpressions;

namespace Swim.Node.Configuration;

/// <summary>
/// Maps the flags of <c>swim node</c> to the configuration keys that an application uses for the same settings. Error messages are written
/// with flags, and are translated for a node that runs in an application.
/// </summary>
internal static partial class SettingNames
{
    public const string Section = "Swim:Node";

    private static readonly Dictionary<string, string> KeysByFlag =
        NodeSettings.All.ToDictionary(static setting => setting.Option, static setting => $"{Section}:{KeyOf(setting)}");

    /// <summary>Returns a setting's configuration key, such as <c>GrpcPort</c> for <c>--grpc-port</c>.</summary>
    public static string KeyOf(NodeSetting setting) =>
        string.Concat(setting.Name.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>
    /// Replaces the flags in a message with configuration keys. Text in single quotes is a command or user input, and isn't changed.
    /// </summary>
    public static string ReplaceFlags(string message) => !message.Contains("--", StringComparison.Ordinal)
        ? message
        : QuoteOrFlag().Replace(message, static match => KeysByFlag.GetValueOrDefault(match.Value, match.Value));

    [GeneratedRegex(@"(?<!\w)'[^']*'|(?<![\w-])--[a-z]+(-[a-z]+)*")]
    private static partial Regex QuoteOrFlag();
}
