using System.Globalization;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>Converts between the text of JSON numbers and the int and double values of expressions.</summary>
internal static class NumberText
{
    private const int ExactSteps = 40;

    /// <summary>
    /// Converts a JSON number to an int if its value is an integer that fits, and otherwise to a double. The spelling must not matter,
    /// because <c>3.0</c> is stored as <c>3</c>, and must behave the same before and after it is stored.
    /// </summary>
    public static Value Read(DocumentNode node, StepBudget budget)
    {
        if (TryReadInt(node.Written, out var integer)) return new IntValue(integer) { Source = node };
        budget.Spend(4 + node.Written.Length / 2);
        var real = double.Parse(node.Written, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (!double.IsInteger(real)) return new DoubleValue(real) { Source = node };
        ChargeExactParse(node.Written, budget);
        return JsonNumber.TryParse(node.Written, out var exact) && exact.TryGetInt64(out integer)
            ? new IntValue(integer) { Source = node }
            : new DoubleValue(real) { Source = node };
    }

    public static bool TryReadInt(string text, out long integer) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out integer);

    /// <summary>Charges for parsing a number with full precision, which is quadratic in its length.</summary>
    public static void ChargeExactParse(string written, StepBudget budget) =>
        budget.Spend(TryReadInt(written, out _) ? 1 : ExactSteps + (long)written.Length * written.Length / 32);

    /// <summary>Formats a double with the fewest digits that round-trip.</summary>
    public static string Of(double real)
    {
        var text = real == 0 ? "0" : real.ToString("R", CultureInfo.InvariantCulture);
        return text.Contains('E') ? JsonNumber.TextOf(text) : text;
    }
}
