using System.Globalization;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>Numbers from and to the text of JSON.</summary>
internal static class NumberText
{
    private const int ExactSteps = 40;

    /// <summary>
    /// The value decides the type, not the spelling: <c>3.0</c> is stored as <c>3</c>, and must mean the same before and after.
    /// </summary>
    public static Value Read(DocumentNode node, Budget budget)
    {
        if (TryReadInt(node.Written, out var whole)) return new IntValue(whole) { Source = node };
        budget.Spend(4 + node.Written.Length / 2);
        var real = double.Parse(node.Written, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (!double.IsInteger(real)) return new DoubleValue(real) { Source = node };
        PayForExact(node.Written, budget);
        return JsonNumber.TryParse(node.Written, out var exact) && exact.TryGetInt64(out whole)
            ? new IntValue(whole) { Source = node }
            : new DoubleValue(real) { Source = node };
    }

    public static bool TryReadInt(string text, out long whole) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out whole);

    /// <summary>The price of reading a number with all its digits.</summary>
    public static void PayForExact(string written, Budget budget) =>
        budget.Spend(TryReadInt(written, out _) ? 1 : ExactSteps + (long)written.Length * written.Length / 32);

    /// <summary>The fewest digits that give the same double again.</summary>
    public static string Of(double real)
    {
        var text = real == 0 ? "0" : real.ToString("R", CultureInfo.InvariantCulture);
        return text.Contains('E') ? JsonNumber.TextOf(text) : text;
    }
}
