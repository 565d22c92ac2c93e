using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// Splits an expression into tokens. It also checks the expression's length and nesting depth without recursion, so that the recursive
/// parser can't overflow the stack.
/// </summary>
internal static class Lexer
{
    // Some of these symbols aren't valid CEL. Reading them as one token allows a better error message.
    private static readonly string[] LongSymbols = ["${{", "===", "!==", "==", "!=", "<=", ">=", "&&", "||", "<>", "??"];

    public static List<Token> Read(string text)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (bytes > ExpressionLimits.BytesMax)
            throw new ExpressionException($"The expression has {bytes} bytes; the limit is {ExpressionLimits.BytesMax}.");
        var tokens = new List<Token>();
        for (var (at, depth) = (SkipWhiteSpaceAndComments(text, 0), 0); at < text.Length;)
        {
            var (kind, end) = ScanToken(text, at);
            var token = new Token(kind, text[at..end], at);
            depth += token.Text switch { "(" or "[" or "{" => 1, ")" or "]" or "}" => -1, _ => 0 };
            if (depth > ExpressionLimits.LevelsMax)
                throw token.Error($"The expression is nested deeper than {ExpressionLimits.LevelsMax} levels");
            tokens.Add(token);
            at = SkipWhiteSpaceAndComments(text, end);
        }
        return [.. tokens, new Token(TokenKind.End, "", text.Length)];
    }

    private static (TokenKind, int End) ScanToken(string text, int at)
    {
        if (StringLiteral.Begins(text, at)) return (TokenKind.String, EndOfString(text, at));
        if (text.AsSpan(at) is [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..]) return (TokenKind.Number, EndOfNumber(text, at));
        if (IsWordCharacter(text[at])) return (TokenKind.Word, Skip(text, at, IsWordCharacter));
        if (text.AsSpan(at) is ['$', var letter, ..] && char.IsAsciiLetter(letter)) return (TokenKind.Variable, EndOfVariable(text, at));
        var symbol = Array.Find(LongSymbols, symbol => text.AsSpan(at).StartsWith(symbol));
        return (TokenKind.Symbol, at + (symbol?.Length ?? (char.IsSurrogatePair(text, at) ? 2 : 1)));
    }

    private static int EndOfString(string text, int at) => StringLiteral.End(text, at) is >= 0 and var end
        ? end
        : throw ExpressionException.At(at, $"The string {DocumentPath.Shorten(text[at..])} is not closed");

    // Letters that follow the digits are part of the token, so that "5s" is rejected as a whole.
    private static int EndOfNumber(string text, int at)
    {
        at = Skip(text, at, char.IsAsciiDigit);
        if (text.AsSpan(at) is ['.', >= '0' and <= '9', ..]) at = Skip(text, at + 1, char.IsAsciiDigit);
        if (text.AsSpan(at) is ['e' or 'E', '+' or '-', ..]) at += 2;
        return Skip(text, at, IsWordCharacter);
    }

    private static int EndOfVariable(string text, int at)
    {
        var end = Skip(text, at + 1, IsWordCharacter);
        var name = text[at..end];
        if (name.Any(char.IsAsciiLetterLower))
            throw ExpressionException.At(at, "A variable is written in capitals", Wording.Asking(name.ToUpperInvariant()));
        if (name is not ("$OUTPUT" or "$STATE" or "$SECRET")) return end;
        var close = text.AsSpan(end) is ['[', ..] ? text.IndexOf(']', end) : -1;
        if (close < 0 || !TaskId.IsValid(text[(end + 1)..close]))
            throw ExpressionException.At(at, $"{name} needs a name in brackets, without quotes, as in {name}[build]");
        return close + 1;
    }

    private static int SkipWhiteSpaceAndComments(string text, int at)
    {
        while (true)
        {
            at = Skip(text, at, character => character is ' ' or '\t' or '\n' or '\r' or '\f');
            if (text.AsSpan(at) is not ['/', '/', ..]) return at;
            at = Skip(text, at, character => character != '\n');
        }
    }

    private static int Skip(string text, int at, Func<char, bool> predicate)
    {
        while (at < text.Length && predicate(text[at])) at++;
        return at;
    }

    private static bool IsWordCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';
}
