using System.Collections;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>
/// Reads environment variables, and tolerates the mistakes that env files introduce. A <c>SWIM_</c> variable is found even if its name is
/// in lowercase, or is preceded by a byte order mark, <c>export</c>, a space or a quote.
/// </summary>
public static class Variables
{
    private const string Prefix = "SWIM_";

    // A UTF-8 byte order mark decodes to the first character, and a UTF-16 mark to the second.
    private static readonly char[] Marks = ['\uFEFF', '\uFFFD'];

    /// <summary>
    /// Returns a function that looks up a variable by name, and returns null if it isn't set. An exact match takes precedence over a
    /// corrected name.
    /// </summary>
    public static Func<string, string?> Of(IDictionary all)
    {
        var ours = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (DictionaryEntry variable in all)
        {
            if (SettingText.Clean($"{variable.Key}={variable.Value}".TrimStart(Marks)).Split('=', 2) is [var name, var value]
                && name.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is [.., var last] && last.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)) ours.TryAdd(last, value);
        }

        return name => all[name] as string ?? ours.GetValueOrDefault(name);
    }
}
