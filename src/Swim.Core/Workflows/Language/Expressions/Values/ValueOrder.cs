using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>
/// Defines equality and ordering for the values in expressions, and charges the budget for comparisons. Ints and doubles are compared by
/// their exact values.
/// </summary>
internal static class ValueOrder
{
    /// <summary>Returns true if the operator <c>&lt;</c> is defined for the two values.</summary>
    public static bool CanOrder(Value left, Value right) => left.Is(Kinds.Ordered) && Rank(left) == Rank(right);

    public static bool IsNaN(Value value) => value is DoubleValue { Real: double.NaN };

    public static bool AreEqual(Value left, Value right, Budget budget) => Compare(left, right, budget) == 0;

    /// <summary>
    /// Compares values of any types, first by type and then by value. NaN is less than every number, and isn't equal to itself.
    /// </summary>
    public static int Compare(Value left, Value right, Budget budget, int depth = 0)
    {
        budget.ReadText(left is TextValue one && right is TextValue other ? Math.Min(one.Text.Length, other.Text.Length) / 4 : 0);
        return (left, right) switch
        {
            (IntValue a, IntValue b) => a.Whole.CompareTo(b.Whole),
            (TextValue a, TextValue b) => Utf8Order.Instance.Compare(a.Text, b.Text),
            (DoubleValue a, DoubleValue b) => IsNaN(a) ? -1 : a.Real.CompareTo(b.Real),
            (IntValue a, DoubleValue b) => CompareMixed(a.Whole, b.Real),
            (DoubleValue a, IntValue b) => -CompareMixed(b.Whole, a.Real),
            (BoolValue a, BoolValue b) => a.IsTrue.CompareTo(b.IsTrue),
            (TimestampValue a, TimestampValue b) => a.Nanos.CompareTo(b.Nanos),
            (DurationValue a, DurationValue b) => a.Nanos.CompareTo(b.Nanos),
            (ListValue a, ListValue b) => CompareLists(a, b, budget, depth),
            (MapValue a, MapValue b) => CompareMaps(a, b, budget, depth),
            _ => Rank(left).CompareTo(Rank(right)),
        };
    }

    private static int Rank(Value value) => (int)(value is NumberValue ? Kinds.Int : value.Kind);

    // Beyond 2^53, several ints round to the same double, so values that look equal are compared again as integers.
    private static int CompareMixed(long whole, double real) =>
        whole == real ? ((Int128)whole).CompareTo((Int128)real) : ((double)whole).CompareTo(real);

    private static int CompareLists(ListValue left, ListValue right, Budget budget, int depth)
    {
        budget.Descend(depth);
        var order = left.Count.CompareTo(right.Count);
        for (var i = 0; order == 0 && i < left.Count; i++) order = Compare(left[i], right[i], budget, depth + 1);
        return order;
    }

    private static int CompareMaps(MapValue left, MapValue right, Budget budget, int depth)
    {
        budget.Descend(depth);
        var order = left.Count.CompareTo(right.Count);
        for (var i = 0; order == 0 && i < left.Count; i++)
        {
            order = Compare(left.Entries[i].Key, right.Entries[i].Key, budget);
            if (order == 0) order = Compare(left.Entries[i].Value, right.Entries[i].Value, budget, depth + 1);
        }
        return order;
    }
}
