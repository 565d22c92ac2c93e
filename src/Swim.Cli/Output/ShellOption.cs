namespace Swim.Cli.Output;

/// <summary>Writes options for commands that a POSIX shell runs.</summary>
internal static class ShellOption
{
    /// <summary>Returns the option as one word, so that a value that begins with a hyphen isn't taken for another option.</summary>
    public static string Option(string name, string value) => $"--{name}={Quoted(value)}";

    /// <summary>Quotes a value. Inside single quotes, the shell interprets nothing but the closing quote.</summary>
    public static string Quoted(string value) => $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
