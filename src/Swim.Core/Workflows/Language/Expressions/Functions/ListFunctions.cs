using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>
/// The functions of the expression language that build, reshape and aggregate lists. Each function charges its work to the evaluation's
/// <c>StepBudget</c>.
/// </summary>
internal static class ListFunctions
{
    public static readonly Function[] All =
    [
        new("size", [Kinds.Text | Kinds.List | Kinds.Map], call => Size(call)),
        new("range", [Kinds.Int], Range),
        new("sum", [Kinds.List], call => Sum("sum()", 0L, call)),
        new("avg", [Kinds.List], Average),
        Extreme("min", Kinds.Ordered, sign: -1),
        Extreme("max", Kinds.Ordered, sign: 1),
        Extreme("math.least", Kinds.Number, sign: -1),
        Extreme("math.greatest", Kinds.Number, sign: 1),
        new("flatten", [Kinds.List], Flatten),
        new("distinct", [Kinds.List], Distinct) { Steps = 16 },
        new("sort", [Kinds.List], Sort) { Steps = 16 },
        new("reverse", [Kinds.Text | Kinds.List], Reverse),
    ];

    private static long Size(Call call) => call[0] switch
    {
        ListValue list => list.Count,
        MapValue map => map.Count,
        _ => CodePoints.Count(call.Text(0)),
    };

    private static Value Range(Call call)
    {
        if (call.Int(0) < 0) return new Failure("range() needs a count of 0 or more");
        call.Budget.BuildElements(call.Int(0));
        return new ListValue([.. Enumerable.Range(0, (int)call.Int(0)).Select(index => new IntValue(index))], call.Budget);
    }

    private static Value Sum(string name, Value sum, Call call)
    {
        foreach (var item in call.List(0).Items())
        {
            call.Budget.Spend(1);
            sum = item is NumberValue ? Operators.Binary("+", sum, item, call.Budget) : Failure.Needs(name, Kinds.Number, item);
            if (sum is Failure) break;
        }
        return sum;
    }

    private static Value Average(Call call)
    {
        if (call.List(0).Count == 0) return Empty("avg");
        var sum = Sum("avg()", 0.0, call);
        return sum is NumberValue total ? total.Real / call.List(0).Count : sum;
    }

    /// <summary>Creates a function that returns the minimum if <c>sign</c> is -1, or the maximum if it is 1.</summary>
    private static Function Extreme(string name, Kinds kinds, int sign) =>
        new(name, [Kinds.List | Kinds.Number], call => call[0] is ListValue ? Best(name, kinds, sign, call) : call[0]) { Gathers = true };

    private static Value Best(string name, Kinds kinds, int sign, Call call)
    {
        Value? best = null;
        foreach (var item in call.List(0).Items())
        {
            if (!item.Is(kinds)) return Failure.Needs(name + "()", kinds, item);
            if (!CanOrder(best ??= item, item)) return Unordered(name, best, item);
            if (Math.Sign(ValueOrder.Compare(item, best, call.Budget)) == sign) best = item;
        }
        return best ?? Empty(name);
    }

    private static Value Flatten(Call call) =>
        ListValue.Collect(call.List(0).Items().SelectMany(item => item is ListValue inner ? inner.Items() : [item]), call.Budget);

    // Finds duplicates by sorting the indexes. The sort is stable, so the first occurrence of each value is kept.
    private static ListValue Distinct(Call call)
    {
        var items = Copy(call);
        var order = Enumerable.Range(0, items.Length).ToArray();
        MergeSort.Sort(order, (a, b) => ValueOrder.Compare(items[a], items[b], call.Budget));
        var repeats = new bool[items.Length];
        for (var i = 1; i < order.Length; i++) repeats[order[i]] = ValueOrder.AreEqual(items[order[i - 1]], items[order[i]], call.Budget);
        return new ListValue([.. items.Where((_, index) => !repeats[index])], call.Budget);
    }

    private static Value Sort(Call call)
    {
        var items = Copy(call);
        if (Array.Find(items, item => !CanOrder(items[0], item)) is { } odd) return Unordered("sort", items[0], odd);
        MergeSort.Sort(items, (a, b) => ValueOrder.Compare(a, b, call.Budget));
        return new ListValue(items, call.Budget);
    }

    private static Value Reverse(Call call)
    {
        if (call[0] is TextValue text) return call.Built(CodePoints.Reverse(text.Text));
        var items = Copy(call);
        Array.Reverse(items);
        return new ListValue(items, call.Budget);
    }

    private static Value[] Copy(Call call)
    {
        call.Budget.BuildElements(call.List(0).Count);
        return [.. call.List(0).Items()];
    }

    private static bool CanOrder(Value known, Value next) => ValueOrder.CanOrder(known, next) && !ValueOrder.IsNaN(next);

    private static Failure Unordered(string name, Value known, Value next) =>
        new(() => $"{name}() cannot compare {known.Describe()} with {(ValueOrder.IsNaN(next) ? "NaN" : next.Describe())}");

    private static Failure Empty(string name) => new(() => $"{name}() needs a list that is not empty");
}
