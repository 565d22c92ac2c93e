using Swim.Core.Workflows.Expressions.Syntax;

namespace Swim.Core.Workflows.Control;

/// <summary>The fields of <c>$RUN</c> that tell its scheduled time in the zone of its schedule.</summary>
internal static class LocalTimeFields
{
    private const string Time = "local_time", Date = "local_date", Zone = "time_zone";

    public static (string Name, string Value)[] Of(long unixMs, RunZone zone)
    {
        var time = MomentText.Of(unixMs, zone.OffsetMinutes);
        return [(Time, time), (Date, time.Split('T')[0]), (Zone, zone.Name)];
    }

    /// <summary>True where a well-formed expression names one of them, after a dot or in brackets.</summary>
    public static bool AreNamedIn(string expression)
    {
        var tokens = Lexer.Read(expression);
        return Enumerable.Range(0, Math.Max(0, tokens.Count - 2))
            .Any(at => tokens[at].Text == "$" + Variables.Run && FieldOf(tokens[at + 1], tokens[at + 2]) is Time or Date or Zone);
    }

    private static string? FieldOf(Token sign, Token name) => (sign.Text, name.Kind) switch
    {
        (".", TokenKind.Word) => name.Text,
        ("[", TokenKind.String) => StringLiteral.Read(name),
        _ => null,
    };
}
