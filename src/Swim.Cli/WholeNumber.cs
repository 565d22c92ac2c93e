using System.CommandLine.Parsing;
using System.Globalization;

namespace Swim.Cli;

/// <summary>A parser for integer options that gives clearer error messages than the default parser.</summary>
internal static class WholeNumber
{
    /// <summary>Returns the number. If the value isn't a valid integer, adds a parse error and returns 0.</summary>
    public static int Read(ArgumentResult argument)
    {
        var text = argument.Tokens[0].Value;
        if (int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)) return number;
        argument.AddError($"{((OptionResult)argument.Parent!).IdentifierToken} '{text}' {(text.All(char.IsAsciiDigit) ? "is too large" : "is not a whole number: use digits only")}.");
        return 0;
    }
}
