namespace Swim.Core.Workflows;

/// <summary>
/// Evaluates one of CEL's looping macros, such as <c>all</c>, <c>filter</c> or <c>map</c>, over a list or map. A single loop variable is
/// the list's element or the map's key. With two (<c>HasKey</c>), the first is the index or key, and the second is the element. The
/// variables are stored from <c>Slot</c> on, and <c>Body</c> is evaluated for each element that meets <c>Condition</c>.
/// </summary>
internal sealed record LoopLink(int At, LoopMacro Macro, int Slot, bool HasKey, SyntaxNode? Condition, SyntaxNode Body) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        if (!value.Is(ValueKinds.List | ValueKinds.Map))
            return ErrorValue.WrongType(Macro.DisplayName, ValueKinds.List | ValueKinds.Map, value);
        evaluation.Budget.ChargeElements(1);
        var results = Results(value, evaluation);
        return Macro.Kind switch
        {
            LoopKind.All => Decide(results, decisive: false),
            LoopKind.Exists => Decide(results, decisive: true),
            LoopKind.ExistsOne => IsExactlyOneTrue(results),
            LoopKind.ToMap => ToMap(results, evaluation),
            _ => ListValue.Collect(results, evaluation.Budget),
        };
    }

    private IEnumerable<Value> Results(Value source, EvaluationContext evaluation)
    {
        var count = source is MapValue map ? map.Count : ((ListValue)source).Count;
        for (var i = 0; i < count; i++)
        {
            evaluation.Budget.Spend(1);
            Bind(source, i, evaluation.Locals);
            var condition = Condition is null ? BoolValue.True : evaluation.Evaluate(Condition);
            if (condition is not BoolValue boolean) yield return NotBoolError(condition);
            else if (boolean.IsTrue) yield return evaluation.Evaluate(Body);
        }
    }

    private void Bind(Value source, int index, Value[] locals)
    {
        if (source is MapValue map) (locals[Slot], locals[Slot + 1]) = map.Entries[index];
        else if (HasKey) (locals[Slot], locals[Slot + 1]) = (new IntValue(index), ((ListValue)source)[index]);
        else locals[Slot] = ((ListValue)source)[index];
    }

    // As with || and &&, an element that determines the result wins over errors in other elements.
    private Value Decide(IEnumerable<Value> results, bool decisive)
    {
        Value? failure = null;
        foreach (var result in results)
        {
            if (result is not BoolValue boolean) failure ??= NotBoolError(result);
            else if (boolean.IsTrue == decisive) return decisive;
        }
        return failure ?? !decisive;
    }

    private Value IsExactlyOneTrue(IEnumerable<Value> results)
    {
        var count = 0;
        foreach (var result in results)
        {
            if (result is not BoolValue boolean) return NotBoolError(result);
            if (boolean.IsTrue) count++;
        }
        return new BoolValue(count == 1);
    }

    // The keys arrive in sorted order. The results are lazy, so the loop variable still holds each result's key.
    private Value ToMap(IEnumerable<Value> results, EvaluationContext evaluation)
    {
        var entries = new List<(Value, Value)>();
        foreach (var result in results)
        {
            if (result is ErrorValue) return result;
            evaluation.Budget.ChargeElements(2);
            entries.Add((evaluation.Locals[Slot], result));
        }
        return new MapValue([.. entries], evaluation.Budget);
    }

    private ErrorValue NotBoolError(Value found) => ErrorValue.WrongType(Macro.DisplayName, ValueKinds.Bool, found);
}
