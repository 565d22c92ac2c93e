namespace Swim.Core.Workflows;

/// <summary>
/// The functions of the expression language that build, reshape and aggregate lists. Each function charges its work to the evaluation's
/// <c>StepBudget</c>.
/// </summary>
internal static class ListFunctions
{
    public static readonly Function[] All =
    [
        new("size", [ValueKinds.Text | ValueKinds.List | ValueKinds.Map], call => Size(call)),
        new("range", [ValueKinds.Int], Range),
        new("sum", [ValueKinds.List], call => Sum("sum()", 0L, call)),
        new("avg", [ValueKinds.List], Average),
        Extreme("min", ValueKinds.Ordered, sign: -1),
        Extreme("max", ValueKinds.Ordered, sign: 1),
        Extreme("math.least", ValueKinds.Number, sign: -1),
        Extreme("math.greatest", ValueKinds.Number, sign: 1),
        new("flatten", [ValueKinds.List], Flatten),
        new("distinct", [ValueKinds.List], Distinct) { Steps = 16 },
        new("sort", [ValueKinds.List], Sort) { Steps = 16 },
        new("reverse", [ValueKinds.Text | ValueKinds.List], Reverse),
    ];

    private static long Size(FunctionCall call) => call[0] switch
    {
        ListValue list => list.Count,
        MapValue map => map.Count,
        _ => CodePoints.Count(call.Text(0)),
    };

    private static Value Range(FunctionCall call)
    {
        if (call.Int(0) < 0) return new ErrorValue("range() needs a count of 0 or more");
        call.Budget.ChargeElements(call.Int(0));
        return new ListValue([.. Enumerable.Range(0, (int)call.Int(0)).Select(index => new IntValue(index))], call.Budget);
    }

    private static Value Sum(string name, Value sum, FunctionCall call)
    {
        foreach (var item in call.List(0).Items())
        {
            call.Budget.Spend(1);
            sum = item is NumberValue ? Operators.Binary("+", sum, item, call.Budget) : ErrorValue.WrongType(name, ValueKinds.Number, item);
            if (sum is ErrorValue) break;
        }
        return sum;
    }

    private static Value Average(FunctionCall call)
    {
        if (call.List(0).Count == 0) return EmptyListError("avg");
        var sum = Sum("avg()", 0.0, call);
        return sum is NumberValue total ? total.Real / call.List(0).Count : sum;
    }

    /// <summary>Creates a function that returns the minimum if <c>sign</c> is -1, or the maximum if it is 1.</summary>
    private static Function Extreme(string name, ValueKinds kinds, int sign) =>
        new(name, [ValueKinds.List | ValueKinds.Number], call => call[0] is ListValue ? FindExtreme(name, kinds, sign, call) : call[0])
        {
            IsVariadic = true,
        };

    private static Value FindExtreme(string name, ValueKinds kinds, int sign, FunctionCall call)
    {
        Value? best = null;
        foreach (var item in call.List(0).Items())
        {
            if (!item.Is(kinds)) return ErrorValue.WrongType(name + "()", kinds, item);
            if (!CanOrder(best ??= item, item)) return CannotCompareError(name, best, item);
            if (Math.Sign(ValueOrder.Compare(item, best, call.Budget)) == sign) best = item;
        }
        return best ?? EmptyListError(name);
    }

    private static Value Flatten(FunctionCall call) =>
        ListValue.Collect(call.List(0).Items().SelectMany(item => item is ListValue inner ? inner.Items() : [item]), call.Budget);

    // Finds duplicates by sorting the indexes. The sort is stable, so the first occurrence of each value is kept.
    private static ListValue Distinct(FunctionCall call)
    {
        var items = Copy(call);
        var order = Enumerable.Range(0, items.Length).ToArray();
        MergeSort.Sort(order, (a, b) => ValueOrder.Compare(items[a], items[b], call.Budget));
        var isDuplicate = new bool[items.Length];
        for (var i = 1; i < order.Length; i++)
            isDuplicate[order[i]] = ValueOrder.AreEqual(items[order[i - 1]], items[order[i]], call.Budget);
        return new ListValue([.. items.Where((_, index) => !isDuplicate[index])], call.Budget);
    }

    private static Value Sort(FunctionCall call)
    {
        var items = Copy(call);
        if (Array.Find(items, item => !CanOrder(items[0], item)) is { } incomparable)
            return CannotCompareError("sort", items[0], incomparable);
        MergeSort.Sort(items, (a, b) => ValueOrder.Compare(a, b, call.Budget));
        return new ListValue(items, call.Budget);
    }

    private static Value Reverse(FunctionCall call)
    {
        if (call[0] is TextValue text) return call.ChargeResult(CodePoints.Reverse(text.Text));
        var items = Copy(call);
        Array.Reverse(items);
        return new ListValue(items, call.Budget);
    }

    private static Value[] Copy(FunctionCall call)
    {
        call.Budget.ChargeElements(call.List(0).Count);
        return [.. call.List(0).Items()];
    }

    private static bool CanOrder(Value first, Value next) => ValueOrder.CanOrder(first, next) && !ValueOrder.IsNaN(next);

    private static ErrorValue CannotCompareError(string name, Value first, Value next) =>
        new(() => $"{name}() cannot compare {first.Describe()} with {(ValueOrder.IsNaN(next) ? "NaN" : next.Describe())}");

    private static ErrorValue EmptyListError(string name) => new(() => $"{name}() needs a list that is not empty");
}
