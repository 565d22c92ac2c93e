using System.Collections;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>
/// Reads environment variables, and tolerates the mistakes that env files introduce. A <c>SWIM_</c> variable is found even if its name is
/// in lowercase, or is preceded by a byte order mark, <c>export</c>, a space or a quote.
/// </summary>
public static class EnvironmentVariables
{
    private const string Prefix = "SWIM_";

    // A UTF-8 byte order mark decodes to the first character, and a UTF-16 mark to the second.
    private static readonly char[] ByteOrderMarks = ['\uFEFF', '\uFFFD'];

    /// <summary>
    /// Returns a function that looks up a variable by name, and returns null if it isn't set. An exact match takes precedence over a
    /// corrected name.
    /// </summary>
    public static Func<string, string?> CreateReader(IDictionary variables)
    {
        var swimVariables = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (DictionaryEntry variable in variables)
        {
            if (SettingText.Clean($"{variable.Key}={variable.Value}".TrimStart(ByteOrderMarks)).Split('=', 2) is [var name, var value]
                && name.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is [.., var last]
                && last.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
                swimVariables.TryAdd(last, value);
        }

        return name => variables[name] as string ?? swimVariables.GetValueOrDefault(name);
    }
}
