using System.Text;
using System.Text.RegularExpressions;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Expressions;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Converts a string in a submitted document to the stored syntax for references, variables, secrets and expressions. Nodes of every
/// version read the stored syntax, and the workflow's ID is computed from it. A string that already uses that syntax therefore stays byte
/// for byte the same.
/// </summary>
internal sealed partial class SubmittedText
{
    private const string ExpressionMarker = "${{";
    private const int LookAheadMax = 8_192;
    private const int MisspeltCost = 64;

    private readonly string _text;
    private readonly KnownValues _values;
    private readonly Scope _scope;
    private readonly ReadingWork _work;
    private readonly StringBuilder _stored = new();
    private int _at;

    // The index of the next variable in the text. It is outdated if it lies before the current position.
    private int _nextVariable = -1;

    private SubmittedText(string text, KnownValues values, Scope scope, ReadingWork work) =>
        (_text, _values, _scope, _work) = (text, values, scope, work);

    private ReadOnlySpan<char> Rest => _text.AsSpan(_at);

    /// <summary>
    /// Returns the string to store. On an error, returns null and a message that says what to write instead. The result is meaningless if
    /// the budget is exhausted.
    /// </summary>
    public static string? ToStored(string text, KnownValues values, Scope scope, ReadingWork work, out string fault)
    {
        fault = "";
        if (!text.Contains('$', StringComparison.Ordinal) && !text.Contains("{{", StringComparison.Ordinal)) return text;
        var submitted = new SubmittedText(text, values, scope, work);
        while (submitted._at < text.Length && !work.IsSpent)
        {
            if (submitted.Next() is not { } wrong) continue;
            fault = wrong;
            return null;
        }
        return submitted._stored.ToString();
    }

    // Converts the construct at the current position. Like the Take methods, it returns an error message, or null on success.
    private string? Next()
    {
        var plain = Rest.IndexOfAny('$', '{');
        if (plain != 0) return Take(plain < 0 ? Rest.Length : plain);
        if (Rest[0] == '{' && !Rest.StartsWith("{{", StringComparison.Ordinal)) return Take(1);
        if (ValueReference.Begins(Rest, out _)) return TakeReference();
        if (Rest[0] == '$' && ValueReference.Begins(Rest[1..], out var marker)) return Take(1 + marker);
        if (Rest.StartsWith("$$", StringComparison.Ordinal) && LengthOfEscaped() is > 0 and var escaped)
        {
            _at++;
            return Take(escaped);
        }
        if (IsExpressionAt(_at)) return TakeExpression();
        if (VariableAt(_at) is { } name) return TakeVariable(name);
        if (IsAt(_at, Variables.SecretMarker)) return TakeSecret();
        _work.Spend(MisspeltCost);
        return MisspeltReference.At(_text, _at, _values)?.Fault ?? Take(1);
    }

    private string? Take(int length)
    {
        _stored.Append(Rest[..length]);
        _at += length;
        return null;
    }

    private string? TakeReference()
    {
        // The stored syntax allows only ASCII names, so it may match a shorter reference than the submitted syntax.
        var before = ValueReference.Parse(Rest, out var shortLength, out _);
        var reference = ValueReference.Parse(Rest, out var length, out var fault, asSubmitted: true);
        if (before is { IsExtended: true }) return $"This is not a valid reference: {fault}.";
        if (reference is null && MisspeltReference.InMarker(_text, _at, _values) is { } misspelt) return misspelt.Fault;
        // A malformed reference is copied, and reported when the stored form is parsed. If only the shorter name exists, the rest is
        // literal text, as in "$INPUT.sum円".
        if (reference is null || length == shortLength) return Take(before is null ? Rest.Length : shortLength);
        if (before is not null && _values.Follow(before).IsThere && !_values.Follow(reference).IsThere) return Take(shortLength);
        return Put(reference, length);
    }

    private string? Put(ValueReference reference, int length)
    {
        _stored.Append(reference);
        _at += length;
        return null;
    }

    /// <summary>Returns the length of the construct that a doubled dollar sign escapes, or 0 if it escapes nothing.</summary>
    private int LengthOfEscaped() => IsExpressionAt(_at + 1) ? ExpressionMarker.Length
        : VariableAt(_at + 1) is not null || IsAt(_at + 1, Variables.SecretMarker) ? 1
        : MisspeltReference.At(_text, _at + 1, _values)?.Length ?? 0;

    private bool IsAt(int at, string word) => _text.AsSpan(at).StartsWith(word, StringComparison.Ordinal);

    private ReadOnlySpan<char> Ahead(int at)
    {
        var length = Math.Min(LookAheadMax, _text.Length - at);
        _work.Spend(length);
        return _text.AsSpan(at, length);
    }

    private string? VariableAt(int at) => Array.Find(Scopes.Scoped, name =>
        IsAt(at, "$" + name) && _scope.WhyNot(name) is null && !ValueReference.IsWord(_text.AsSpan(at + 1 + name.Length)));

    // A variable's path has the same syntax as a path into the input.
    private string? TakeVariable(string name)
    {
        var variable = new ValueReference(Variables.Variable + name, []);
        var rest = Ahead(_at + 1 + name.Length);
        if (!variable.TakesPath || rest is not ['.' or '[', ..]) return Put(variable, 1 + name.Length);
        return ValueReference.Parse($"{ValueReference.InputMarker}{rest}", out var length, out _, asSubmitted: true) is { } path
            ? Put(variable with { Steps = path.Steps }, length - ValueReference.InputMarker.Length + 1 + name.Length)
            : $"After ${name} a name or an index must follow. If text follows, write ${{{{ ${name} }}}}.";
    }

    private string? TakeSecret()
    {
        var rest = Ahead(_at + Variables.SecretMarker.Length);
        var name = rest[..Math.Max(0, rest.IndexOf(']'))].ToString();
        return WorkerTool.IsName(name) && name[0] != '.'
            ? Put(new ValueReference(Variables.Secret + name, []), Variables.SecretMarker.Length + name.Length + 1)
            : $"A secret is written $SECRET[name], with {WorkerTool.NameRule}. For the text itself, write $$SECRET[.";
    }

    private string? TakeExpression()
    {
        var start = _at + ExpressionMarker.Length;
        var end = Expression.EndOfEmbedded(_text, start);
        return end >= 0 && _text[start..end].Trim() is [_, ..] text
            ? Put(Variables.OfExpression(text), end + 2 - _at)
            : "After ${{ an expression and }} must follow: check its quotes and braces. For the text itself, write $${{.";
    }

    // Other programs' templates use ${{ }} too, so outside an expression scope it counts only if it contains one of Swim's variables.
    private bool IsExpressionAt(int at)
    {
        if (!IsAt(at, ExpressionMarker)) return false;
        if (_scope.HasFlag(Scope.Expressions)) return true;
        if (NextVariable(at) - at >= LookAheadMax) return false;
        var ahead = Ahead(at);
        var end = ahead.IndexOf("}}", StringComparison.Ordinal);
        if (end < 0) return false;
        return OurVariable().IsMatch(ahead[..Math.Max(end, Expression.EndOfEmbedded(ahead, ExpressionMarker.Length))]);
    }

    // The result is cached, so that the text is searched only once, however many braces it has.
    private int NextVariable(int from)
    {
        if (_nextVariable < from) _nextVariable = OurVariable().Match(_text, from) is { Success: true } found ? found.Index : int.MaxValue;
        return _nextVariable;
    }

    [GeneratedRegex(@"(?<!\$)\$(?:(?:OUTPUT|STATE|SECRET)\[|(?:INPUT|RUN)\b)", RegexOptions.CultureInvariant)]
    private static partial Regex OurVariable();
}
