using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts an expression value that is neither a list nor a map to a string. A number that came from JSON keeps all its digits.
/// </summary>
internal static class ScalarText
{
    private const int PlainDoubleSteps = 12;
    private const int FormatSteps = 50;

    public static string Of(Value value, StepBudget budget)
    {
        if (value is DoubleValue { Source: { } node }) NumberText.ChargeExactParse(node.Written, budget);
        else if (value is DoubleValue real && Math.Abs(real.Real) is 0 or (> 1e-4 and < 1e15)) budget.Spend(PlainDoubleSteps);
        else budget.Spend(value.Is(ValueKinds.Double | ValueKinds.Time) ? FormatSteps : 1);
        return Of(value);
    }

    /// <summary>Converts a value without charging a budget, for error messages.</summary>
    public static string Of(Value value) => value switch
    {
        TextValue text => text.Text,
        IntValue number => number.Integer.ToString(CultureInfo.InvariantCulture),
        DoubleValue number => number.Source?.Value ?? NumberText.Of(number.Real),
        BoolValue boolean => boolean.IsTrue ? "true" : "false",
        TimestampValue time => time.ToString(),
        DurationValue duration => duration.ToString(),
        NullValue => "null",
        _ => value.Describe(),
    };
}
