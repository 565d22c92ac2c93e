namespace Swim.Core.Workflows;

/// <summary>
/// Defines equality and ordering for the values in expressions, and charges the budget for comparisons. Ints and doubles are compared by
/// their exact values.
/// </summary>
internal static class ValueOrder
{
    /// <summary>Returns true if the operator <c>&lt;</c> is defined for the two values.</summary>
    public static bool CanOrder(Value left, Value right) => left.Is(ValueKinds.Ordered) && Rank(left) == Rank(right);

    public static bool IsNaN(Value value) => value is DoubleValue { Real: double.NaN };

    public static bool AreEqual(Value left, Value right, StepBudget budget) => Compare(left, right, budget) == 0;

    /// <summary>
    /// Compares values of any types, first by type and then by value. NaN is less than every number, and isn't equal to itself.
    /// </summary>
    public static int Compare(Value left, Value right, StepBudget budget, int depth = 0)
    {
        budget.ChargeTextScan(left is TextValue leftText && right is TextValue rightText
            ? Math.Min(leftText.Text.Length, rightText.Text.Length) / 4
            : 0);
        return (left, right) switch
        {
            (IntValue a, IntValue b) => a.Integer.CompareTo(b.Integer),
            (TextValue a, TextValue b) => Utf8Order.Instance.Compare(a.Text, b.Text),
            (DoubleValue a, DoubleValue b) => IsNaN(a) ? -1 : a.Real.CompareTo(b.Real),
            (IntValue a, DoubleValue b) => CompareMixed(a.Integer, b.Real),
            (DoubleValue a, IntValue b) => -CompareMixed(b.Integer, a.Real),
            (BoolValue a, BoolValue b) => a.IsTrue.CompareTo(b.IsTrue),
            (TimestampValue a, TimestampValue b) => a.Nanos.CompareTo(b.Nanos),
            (DurationValue a, DurationValue b) => a.Nanos.CompareTo(b.Nanos),
            (ListValue a, ListValue b) => CompareLists(a, b, budget, depth),
            (MapValue a, MapValue b) => CompareMaps(a, b, budget, depth),
            _ => Rank(left).CompareTo(Rank(right)),
        };
    }

    private static int Rank(Value value) => (int)(value is NumberValue ? ValueKinds.Int : value.Kind);

    // Beyond 2^53, several ints round to the same double, so values that look equal are compared again as integers.
    private static int CompareMixed(long integer, double real) =>
        integer == real ? ((Int128)integer).CompareTo((Int128)real) : ((double)integer).CompareTo(real);

    private static int CompareLists(ListValue left, ListValue right, StepBudget budget, int depth)
    {
        budget.ChargeNesting(depth);
        var order = left.Count.CompareTo(right.Count);
        for (var i = 0; order == 0 && i < left.Count; i++) order = Compare(left[i], right[i], budget, depth + 1);
        return order;
    }

    private static int CompareMaps(MapValue left, MapValue right, StepBudget budget, int depth)
    {
        budget.ChargeNesting(depth);
        var order = left.Count.CompareTo(right.Count);
        for (var i = 0; order == 0 && i < left.Count; i++)
        {
            order = Compare(left.Entries[i].Key, right.Entries[i].Key, budget);
            if (order == 0) order = Compare(left.Entries[i].Value, right.Entries[i].Value, budget, depth + 1);
        }
        return order;
    }
}
