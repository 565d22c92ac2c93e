namespace Swim.Core.Workflows;

/// <summary>
/// Finds the fields of a variable that a well-formed expression reads, either after a dot or in brackets. For example, it finds
/// <c>local_date</c> in <c>$RUN.local_date</c> and in <c>$RUN['local_date']</c>.
/// </summary>
internal static class VariableFieldScanner
{
    public static IEnumerable<string> FindFields(string expression, string variable)
    {
        var tokens = Lexer.Read(expression);
        return Enumerable.Range(0, Math.Max(0, tokens.Count - 2)).Where(at => tokens[at].Text == "$" + variable)
            .Select(at => FieldOf(tokens[at + 1], tokens[at + 2])).OfType<string>();
    }

    private static string? FieldOf(Token accessor, Token name) => (accessor.Text, name.Kind) switch
    {
        (".", TokenKind.Word) => name.Text,
        ("[", TokenKind.String) => StringLiteral.Read(name),
        _ => null,
    };
}
