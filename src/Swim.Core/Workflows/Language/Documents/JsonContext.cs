namespace Swim.Core.Workflows.Documents;

/// <summary>What must follow in a JSON text.</summary>
internal enum JsonNext
{
    Value,
    Name,
    Colon,
    CommaOrEnd,
}

/// <summary>Where in a JSON text one is.</summary>
/// <param name="Next">What must follow.</param>
/// <param name="Open">Offset of the innermost bracket that is still open; -1 where there is none.</param>
/// <param name="IsEmpty">Nothing but white space so far.</param>
/// <param name="IsAfterComma">A comma was the last token.</param>
internal readonly record struct JsonContext(JsonNext Next, int Open, bool IsEmpty, bool IsAfterComma)
{
    /// <summary>The place behind <paramref name="good"/>, the beginning of a JSON text.</summary>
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
