namespace Swim.Core.Workflows.Documents;

/// <summary>The kind of token that must come next in a JSON text.</summary>
internal enum JsonNext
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
/// <param name="Next">The kind of token that must come next.</param>
/// <param name="Open">The offset of the innermost unclosed bracket or brace, or -1 if there is none.</param>
/// <param name="IsEmpty">True if there has been only white space so far.</param>
/// <param name="IsAfterComma">True if the last token was a comma.</param>
internal readonly record struct JsonContext(JsonNext Next, int Open, bool IsEmpty, bool IsAfterComma)
{
    /// <summary>Computes the state at the end of <paramref name="good"/>, which must be a valid prefix of a JSON text.</summary>
    public static JsonContext At(ReadOnlySpan<byte> good)
    {
        var open = new Stack<int>();
        var (next, last) = (JsonNext.Value, (byte)0);
        for (var at = 0; at < good.Length; at++)
        {
            if (good[at] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n') continue;
            last = good[at];
            if (last is (byte)'{' or (byte)'[') open.Push(at);
            if (last is (byte)'}' or (byte)']') open.Pop();
            if (last == '"') at = EndOfText(good, at);
            next = last switch
            {
                (byte)'{' => JsonNext.Name,
                (byte)'[' or (byte)':' => JsonNext.Value,
                (byte)',' => open.Count > 0 && good[open.Peek()] == '{' ? JsonNext.Name : JsonNext.Value,
                (byte)'"' when next == JsonNext.Name => JsonNext.Colon,
                _ => JsonNext.CommaOrEnd,
            };
        }

        return new JsonContext(next, open.Count > 0 ? open.Peek() : -1, last == 0, last == ',');
    }

    private static int EndOfText(ReadOnlySpan<byte> good, int at)
    {
        for (at++; at < good.Length && good[at] != '"'; at++)
        {
            if (good[at] == '\\') at++;
        }

        return at;
    }
}
