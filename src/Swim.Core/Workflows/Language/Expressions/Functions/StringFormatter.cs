using System.Globalization;
using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// Performs one call of the expression function <c>format</c>, the printf-style function of CEL's string extension. All output is charged
/// to the evaluation's budget before it is built.
/// </summary>
internal sealed class StringFormatter(StepBudget budget)
{
    private const int PrecisionDefault = 6;
    private const int PrecisionMax = 100;
    private const int ClauseSteps = 8;

    private readonly StringBuilder _result = new();

    public Value Format(string format, ListValue arguments)
    {
        budget.ChargeNewText(format.Length);
        for (var (at, used) = (0, 0); at < format.Length; at++)
        {
            // Copy ordinary characters and the escape %%. Any other % starts a clause, which consumes the next argument.
            if (format[at] != '%' || (++at < format.Length && format[at] == '%')) _result.Append(format[at]);
            else if (used == arguments.Count) return new ErrorValue("format() has more clauses than values");
            else if (AppendClause(format, ref at, arguments[used++]) is { } failure) return failure;
        }
        return _result.ToString();
    }

    private ErrorValue? AppendClause(string format, ref int at, Value value)
    {
        budget.Spend(ClauseSteps);
        var precision = ReadPrecision(format, ref at);
        if (precision > PrecisionMax) return new ErrorValue($"format() writes at most {PrecisionMax} digits after the point");
        if (at == format.Length || !"sdfeboxX".Contains(format[at]))
            return new ErrorValue("format() knows only %s %d %f %e %b %o %x %X %%");
        var verb = format[at];
        if (verb == 's') AppendValue(value, 0);
        else if (Convert(verb, precision, value) is { } text) Append(text);
        else return new ErrorValue(() => $"format() cannot write {value.Describe()} with %{verb}");
        return null;
    }

    private static int ReadPrecision(string format, ref int at)
    {
        if (at == format.Length || format[at] != '.') return PrecisionDefault;
        var digits = 0;
        while (++at < format.Length && char.IsAsciiDigit(format[at]) && digits <= PrecisionMax) digits = digits * 10 + format[at] - '0';
        return digits;
    }

    private string? Convert(char verb, int precision, Value value) => (verb, value) switch
    {
        ('d', NumberValue) => ScalarText.Of(value, budget),
        ('f' or 'e', NumberValue number) => Rounded(verb, precision, number.Real),
        ('b', BoolValue boolean) => boolean.IsTrue ? "1" : "0",
        ('b', IntValue number) => InBase(2, number.Integer),
        ('o', IntValue number) => InBase(8, number.Integer),
        ('x', IntValue number) => InBase(16, number.Integer),
        ('x', TextValue text) => Hexadecimal(text.Text),
        ('X', _) => Convert('x', precision, value)?.ToUpperInvariant(),
        _ => null,
    };

    private string Hexadecimal(string text)
    {
        budget.ChargeNewText(2L * Encoding.UTF8.GetByteCount(text));
        return System.Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text));
    }

    private string Rounded(char verb, int precision, double real)
    {
        budget.Spend(ClauseSteps + 4 * precision + (double.IsFinite(real) && real != 0 ? Math.Abs(Math.ILogB(real)) : 0));
        var text = real.ToString($"{verb}{precision}", CultureInfo.InvariantCulture);
        // .NET pads an exponent to three digits, CEL to two.
        return text is [.., 'e', _, '0', _, _] ? text.Remove(text.Length - 3, 1) : text;
    }

    private static string InBase(int radix, long integer) =>
        integer < 0 ? "-" + System.Convert.ToString(unchecked(-integer), radix) : System.Convert.ToString(integer, radix);

    private void AppendValue(Value value, int depth)
    {
        if (value is ListValue list) AppendAll("[", list.Items().Select(item => ("", item)), "]", depth);
        else if (value is MapValue map) AppendAll("{", LabeledEntries(map), "}", depth);
        else Append(ScalarText.Of(value, budget));
    }

    private IEnumerable<(string, Value)> LabeledEntries(MapValue map)
    {
        budget.ChargeElements(2L * map.Count);
        return map.Entries.Select(entry => (Name: ScalarText.Of(entry.Key, budget), entry.Value))
            .OrderBy(entry => entry.Name, Utf8Order.Instance).Select(entry => (entry.Name + ": ", entry.Value));
    }

    private void AppendAll(string open, IEnumerable<(string Label, Value Value)> parts, string close, int depth)
    {
        budget.ChargeNesting(depth);
        Append(open);
        var separator = "";
        foreach (var (label, value) in parts)
        {
            Append(separator + label);
            AppendValue(value, depth + 1);
            separator = ", ";
        }
        Append(close);
    }

    private void Append(string text)
    {
        budget.ChargeNewText(text.Length);
        _result.Append(text);
    }
}
