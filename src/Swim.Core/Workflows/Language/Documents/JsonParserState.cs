namespace Swim.Core.Workflows.Documents;

/// <summary>The kind of token that must come next in a JSON text.</summary>
internal enum ExpectedJsonToken
{
    Value,
    Name,
    Colon,
    CommaOrEnd,
}

/// <summary>
/// The state of a JSON parser at a position in the text. It is reconstructed after a syntax error, so that the message can say what was
/// expected.
/// </summary>
/// <param name="Expected">The kind of token that must come next.</param>
/// <param name="OpenBracket">The offset of the innermost unclosed bracket or brace, or -1 if there is none.</param>
/// <param name="IsEmpty">True if there has been only white space so far.</param>
/// <param name="IsAfterComma">True if the last token was a comma.</param>
internal readonly record struct JsonParserState(ExpectedJsonToken Expected, int OpenBracket, bool IsEmpty, bool IsAfterComma)
{
    /// <summary>Computes the state at the end of <paramref name="validPrefix"/>, which must be a valid prefix of a JSON text.</summary>
    public static JsonParserState After(ReadOnlySpan<byte> validPrefix)
    {
        var openBrackets = new Stack<int>();
        var (next, last) = (ExpectedJsonToken.Value, (byte)0);

        // The scan tracks only brackets, strings and separators. Any other character belongs to a number or literal.
        for (var at = 0; at < validPrefix.Length; at++)
        {
            if (validPrefix[at] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n') continue;
            last = validPrefix[at];
            if (last is (byte)'{' or (byte)'[') openBrackets.Push(at);
            if (last is (byte)'}' or (byte)']') openBrackets.Pop();
            if (last == '"') at = EndOfString(validPrefix, at);
            next = last switch
            {
                (byte)'{' => ExpectedJsonToken.Name,
                (byte)'[' or (byte)':' => ExpectedJsonToken.Value,
                (byte)',' => openBrackets.Count > 0 && validPrefix[openBrackets.Peek()] == '{'
                    ? ExpectedJsonToken.Name
                    : ExpectedJsonToken.Value,
                (byte)'"' when next == ExpectedJsonToken.Name => ExpectedJsonToken.Colon,
                _ => ExpectedJsonToken.CommaOrEnd,
            };
        }

        return new JsonParserState(next, openBrackets.Count > 0 ? openBrackets.Peek() : -1, last == 0, last == ',');
    }

    private static int EndOfString(ReadOnlySpan<byte> validPrefix, int at)
    {
        for (at++; at < validPrefix.Length && validPrefix[at] != '"'; at++)
        {
            if (validPrefix[at] == '\\') at++;
        }

        return at;
    }
}
