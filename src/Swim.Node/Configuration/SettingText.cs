using Microsoft.Extensions.Logging;

namespace Swim.Node.Configuration;

/// <summary>Provides methods that parse setting values from command lines and environment variables.</summary>
internal static class SettingText
{
    /// <summary>Reads an environment variable, without the white space around its value.</summary>
    /// <param name="environment">
    /// A callback that returns the value of an environment variable, or <see langword="null"/> if the variable isn't set.
    /// </param>
    /// <param name="name">The name of the variable.</param>
    /// <returns>The value, or <see langword="null"/> if the variable is empty or isn't set.</returns>
    public static string? Variable(Func<string, string?> environment, string name) =>
        environment(name)?.Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Tries to parse a Boolean value, ignoring case.</summary>
    /// <param name="text">The string to parse: true, yes, on, 1, t or y, or else false, no, off, 0, f or n.</param>
    /// <param name="isOn">When this method succeeds, contains the parsed value.</param>
    /// <returns><see langword="true"/> if the string is valid; otherwise, <see langword="false"/>.</returns>
    public static bool TryReadSwitch(string text, out bool isOn)
    {
        isOn = text.ToUpperInvariant() is "TRUE" or "YES" or "ON" or "1" or "T" or "Y";
        return isOn || text.ToUpperInvariant() is "FALSE" or "NO" or "OFF" or "0" or "F" or "N";
    }

    /// <summary>Tries to parse a log level, ignoring case.</summary>
    /// <param name="text">
    /// The name of a level, or one of <c>info</c>, <c>warn</c>, <c>err</c>, <c>crit</c>, <c>fatal</c> and <c>off</c>.
    /// </param>
    /// <param name="level">When this method succeeds, contains the parsed level.</param>
    /// <returns><see langword="true"/> if the string is valid; otherwise, <see langword="false"/>.</returns>
    public static bool TryReadLevel(string text, out LogLevel level)
    {
        var name = text.ToUpperInvariant() switch
        {
            "INFO" => nameof(LogLevel.Information),
            "WARN" => nameof(LogLevel.Warning),
            "ERR" => nameof(LogLevel.Error),
            "CRIT" or "FATAL" => nameof(LogLevel.Critical),
            "OFF" => nameof(LogLevel.None),
            _ => text,
        };
        return Enum.TryParse(name, ignoreCase: true, out level) && Enum.IsDefined(level);
    }
}
