using System.Text;
using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts a string in a submitted document to the stored syntax for references, variables, secrets and expressions. Nodes of every
/// version read the stored syntax, and the workflow's ID is computed from it. A string that already uses that syntax therefore stays byte
/// for byte the same.
/// </summary>
internal sealed partial class SubmittedTextConverter
{
    private const string ExpressionMarker = "${{";
    private const int LookAheadMax = 8_192;
    private const int MisspellingCheckCost = 64;

    private readonly string _text;
    private readonly KnownValues _values;
    private readonly Scope _scope;
    private readonly ReadingBudget _budget;
    private readonly StringBuilder _stored = new();
    private int _position;

    // The index of the next variable in the text. It is outdated if it lies before the current position.
    private int _nextVariable = -1;

    private SubmittedTextConverter(string text, KnownValues values, Scope scope, ReadingBudget budget) =>
        (_text, _values, _scope, _budget) = (text, values, scope, budget);

    private ReadOnlySpan<char> Rest => _text.AsSpan(_position);

    /// <summary>
    /// Returns the string to store. On an error, returns null and a message that says what to write instead. The result is meaningless if
    /// the budget is exhausted.
    /// </summary>
    public static string? ToStored(string text, KnownValues values, Scope scope, ReadingBudget budget, out string error)
    {
        error = "";
        if (!text.Contains('$', StringComparison.Ordinal) && !text.Contains("{{", StringComparison.Ordinal)) return text;
        var converter = new SubmittedTextConverter(text, values, scope, budget);
        while (converter._position < text.Length && !budget.IsExhausted)
        {
            if (converter.ConvertNext() is not { } message) continue;
            error = message;
            return null;
        }
        return converter._stored.ToString();
    }

    // Converts the construct at the current position. Like the Take methods, it returns an error message, or null on success.
    private string? ConvertNext()
    {
        var literalLength = Rest.IndexOfAny('$', '{');
        if (literalLength != 0) return Take(literalLength < 0 ? Rest.Length : literalLength);
        if (Rest[0] == '{' && !Rest.StartsWith("{{", StringComparison.Ordinal)) return Take(1);
        if (ValueReference.Begins(Rest, out _)) return TakeReference();

        // $$OUTPUT[ and $$INPUT are escapes in the stored syntax too, so they are copied unchanged. Other escapes lose one dollar sign.
        if (Rest[0] == '$' && ValueReference.Begins(Rest[1..], out var marker)) return Take(1 + marker);
        if (Rest.StartsWith("$$", StringComparison.Ordinal) && LengthOfEscaped() is > 0 and var escaped)
        {
            _position++;
            return Take(escaped);
        }
        if (IsExpressionAt(_position)) return TakeExpression();
        if (VariableAt(_position) is { } name) return TakeVariable(name);
        if (IsAt(_position, Variables.SecretMarker)) return TakeSecret();
        _budget.Spend(MisspellingCheckCost);
        return MisspelledReference.At(_text, _position, _values)?.Message ?? Take(1);
    }

    private string? Take(int length)
    {
        _stored.Append(Rest[..length]);
        _position += length;
        return null;
    }

    private string? TakeReference()
    {
        // The stored syntax allows only ASCII names, so it may match a shorter reference than the submitted syntax.
        var shortReference = ValueReference.Parse(Rest, out var shortLength, out _);
        var reference = ValueReference.Parse(Rest, out var length, out var error, asSubmitted: true);

        // The stored form of a variable, secret or expression, such as $OUTPUT[@ITEM], must not appear in a submitted document.
        if (shortReference is { IsExtended: true }) return $"This is not a valid reference: {error}.";
        if (reference is null && MisspelledReference.InMarker(_text, _position, _values) is { } misspelled) return misspelled.Message;
        // A malformed reference is copied, and reported when the stored form is parsed. If only the shorter name exists, the rest is
        // literal text, as in "$INPUT.sum円".
        if (reference is null || length == shortLength) return Take(shortReference is null ? Rest.Length : shortLength);
        if (shortReference is not null && _values.Follow(shortReference).CanExist && !_values.Follow(reference).CanExist)
            return Take(shortLength);
        return Put(reference, length);
    }

    private string? Put(ValueReference reference, int length)
    {
        _stored.Append(reference);
        _position += length;
        return null;
    }

    /// <summary>Returns the length of the construct that a doubled dollar sign escapes, or 0 if it escapes nothing.</summary>
    private int LengthOfEscaped() => IsExpressionAt(_position + 1) ? ExpressionMarker.Length
        : VariableAt(_position + 1) is not null || IsAt(_position + 1, Variables.SecretMarker) ? 1
        : MisspelledReference.At(_text, _position + 1, _values)?.Length ?? 0;

    private bool IsAt(int at, string word) => _text.AsSpan(at).StartsWith(word, StringComparison.Ordinal);

    private ReadOnlySpan<char> LookAhead(int at)
    {
        var length = Math.Min(LookAheadMax, _text.Length - at);
        _budget.Spend(length);
        return _text.AsSpan(at, length);
    }

    private string? VariableAt(int at) => Array.Find(ScopeRules.ScopedVariables, name =>
        IsAt(at, "$" + name) && _scope.ValidateVariable(name) is null
            && !ValueReference.StartsWithWordCharacter(_text.AsSpan(at + 1 + name.Length)));

    // A variable's path has the same syntax as a path into the input.
    private string? TakeVariable(string name)
    {
        var variable = new ValueReference(Variables.VariablePrefix + name, []);
        var rest = LookAhead(_position + 1 + name.Length);
        if (!variable.TakesPath || rest is not ['.' or '[', ..]) return Put(variable, 1 + name.Length);
        return ValueReference.Parse($"{ValueReference.InputMarker}{rest}", out var length, out _, asSubmitted: true) is { } path
            ? Put(variable with { Steps = path.Steps }, length - ValueReference.InputMarker.Length + 1 + name.Length)
            : $"After ${name} a name or an index must follow. If text follows, write ${{{{ ${name} }}}}.";
    }

    private string? TakeSecret()
    {
        var rest = LookAhead(_position + Variables.SecretMarker.Length);
        var name = rest[..Math.Max(0, rest.IndexOf(']'))].ToString();
        return WorkerTool.IsName(name) && name[0] != '.'
            ? Put(new ValueReference(Variables.SecretPrefix + name, []), Variables.SecretMarker.Length + name.Length + 1)
            : $"A secret is written $SECRET[name], with {WorkerTool.NameRule}. For the text itself, write $$SECRET[.";
    }

    private string? TakeExpression()
    {
        var start = _position + ExpressionMarker.Length;
        var end = Expression.EndOfEmbedded(_text, start);
        return end >= 0 && _text[start..end].Trim() is [_, ..] text
            ? Put(Variables.OfExpression(text), end + 2 - _position)
            : "After ${{ an expression and }} must follow: check its quotes and braces. For the text itself, write $${{.";
    }

    // Other programs' templates use ${{ }} too, so outside an expression scope it counts only if it contains one of Swim's variables.
    private bool IsExpressionAt(int at)
    {
        if (!IsAt(at, ExpressionMarker)) return false;
        if (_scope.HasFlag(Scope.Expressions)) return true;
        if (NextVariable(at) - at >= LookAheadMax) return false;
        var ahead = LookAhead(at);
        var end = ahead.IndexOf("}}", StringComparison.Ordinal);
        if (end < 0) return false;
        return VariablePattern().IsMatch(ahead[..Math.Max(end, Expression.EndOfEmbedded(ahead, ExpressionMarker.Length))]);
    }

    // The result is cached, so that the text is searched only once, however many braces it has.
    private int NextVariable(int from)
    {
        if (_nextVariable < from)
            _nextVariable = VariablePattern().Match(_text, from) is { Success: true } found ? found.Index : int.MaxValue;
        return _nextVariable;
    }

    [GeneratedRegex(@"(?<!\$)\$(?:(?:OUTPUT|STATE|SECRET)\[|(?:INPUT|RUN)\b)", RegexOptions.CultureInvariant)]
    private static partial Regex VariablePattern();
}
