using System.Globalization;
using System.Text;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The type conversion functions of the expression language (CEL), such as <c>int</c>, <c>string</c> and <c>json</c>. Each function charges
/// its work to the evaluation's <c>StepBudget</c>, and returns an <c>ErrorValue</c> for input that it can't convert.
/// </summary>
internal static class ConversionFunctions
{
    // The extra cost of invalid JSON. The parser reports it with an exception, which is slow.
    private const int BadJsonSteps = 5000;

    public static readonly Function[] All =
    [
        new("int", [ValueKinds.Number | ValueKinds.Text | ValueKinds.Timestamp], call => ToInt(call[0])),
        new("double", [ValueKinds.Number | ValueKinds.Text], call => call[0] is TextValue text ? ToDouble(text.Text) : call.Real(0))
        {
            Steps = 8,
        },
        new("bool", [ValueKinds.Bool | ValueKinds.Text], call => call[0] is TextValue text ? ToBool(text.Text) : call[0]),
        new("string", [ValueKinds.Ordered], call => ToText(call[0], call.Budget)),
        new("dyn", [ValueKinds.Any], call => call[0]),
        new("text", [ValueKinds.Any], call => ToText(call[0], call.Budget)),
        new("number", [ValueKinds.Number | ValueKinds.Text],
            call => call[0] is TextValue text ? ToNumber(text.Text.Trim(), call.Budget) : call[0]),
        new("json", [ValueKinds.Text], call => ReadJson(call.Text(0), call.Budget)) { Steps = 20 },
    ];

    /// <summary>Converts a value to a string. A string is returned unchanged, and a list or map becomes canonical JSON.</summary>
    public static Value ToText(Value value, StepBudget budget)
    {
        if (value is TextValue) return value;
        if (!value.Is(ValueKinds.List | ValueKinds.Map)) return ScalarText.Of(value, budget);
        var writer = new NodeWriter(budget, forText: true);
        if (writer.Write(value) is not { } node) return writer.Error!;
        return Encoding.UTF8.GetString(CanonicalJson.Write(node));
    }

    private static Value ToInt(Value value) => value switch
    {
        DoubleValue { Real: > long.MinValue and < long.MaxValue } number => (long)number.Real,
        DoubleValue => new ErrorValue("The number is outside the range of an int"),
        TextValue text => NumberText.TryReadInt(text.Text, out var integer) ? new IntValue(integer) : ErrorValue.IsNot(text.Text, "an int"),
        TimestampValue time => time.UnixSeconds,
        _ => value,
    };

    private static Value ToDouble(string text) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real)
        ? new DoubleValue(real)
        : ErrorValue.IsNot(text, "a number");

    private static Value ToBool(string text) => text switch
    {
        "1" or "t" or "true" or "True" or "TRUE" => BoolValue.True,
        "0" or "f" or "false" or "False" or "FALSE" => BoolValue.False,
        _ => ErrorValue.IsNot(text, "true or false"),
    };

    private static Value ToNumber(string text, StepBudget budget)
    {
        if (NumberText.TryReadInt(text, out var integer)) return integer;
        if (text.Length > JsonNumber.DigitsMax) return ErrorValue.IsNot(text, "a number");
        NumberText.ChargeExactParse(text, budget);
        if (JsonNumber.TryParse(text, out _)) return Value.Of(DocumentNode.Number(text, 0, 0), budget);
        return ToDouble(text) is DoubleValue number && double.IsFinite(number.Real) ? number : ErrorValue.IsNot(text, "a number");
    }

    private static Value ReadJson(string text, StepBudget budget)
    {
        ChargeForJson(text, budget);
        if (JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text)).TryGet(out var root, out var error)) return Value.Of(root, budget);
        budget.Spend(BadJsonSteps);
        return new ErrorValue($"json() cannot read line {error.Line}, column {error.Column} of '{DocumentPath.Shorten(text)}'")
        {
            Hint = () => " " + error.Message,
        };
    }

    // Charges for parsing JSON in advance. Numbers that are very long or have an exponent cost extra, because the parser checks them with
    // arithmetic on all their digits.
    private static void ChargeForJson(ReadOnlySpan<char> text, StepBudget budget)
    {
        budget.Spend(text.Length);
        foreach (var range in text.SplitAny(",:[{"))
        {
            budget.ChargeElements(1);
            var piece = text[range].Trim(" \t\r\n]}");
            if (piece is not ['-' or (>= '0' and <= '9'), ..] || piece.Length > JsonNumber.DigitsMax) continue;
            if (piece.Length >= JsonNumber.MagnitudeMax || piece.ContainsAny('e', 'E'))
                NumberText.ChargeExactParse(piece.ToString(), budget);
        }
    }
}
