using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>
/// Evaluates one of CEL's looping macros, such as <c>all</c>, <c>filter</c> or <c>map</c>, over a list or map. A single loop variable is
/// the list's element or the map's key. With two (<c>HasKey</c>), the first is the index or key, and the second is the element. The
/// variables are stored from <c>Slot</c> on, and <c>Body</c> is evaluated for each element that meets <c>Condition</c>.
/// </summary>
internal sealed record LoopLink(int At, LoopForm Form, int Slot, bool HasKey, Term? Condition, Term Body) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        if (!value.Is(Kinds.List | Kinds.Map)) return Failure.Needs(Form.Shown, Kinds.List | Kinds.Map, value);
        evaluation.Budget.BuildElements(1);
        var results = Results(value, evaluation);
        return Form.Kind switch
        {
            LoopKind.All => Decide(results, decisive: false),
            LoopKind.Exists => Decide(results, decisive: true),
            LoopKind.ExistsOne => IsOneTrue(results),
            LoopKind.ToMap => ToMap(results, evaluation),
            _ => ListValue.Collect(results, evaluation.Budget),
        };
    }

    private IEnumerable<Value> Results(Value source, Evaluation evaluation)
    {
        var count = source is MapValue map ? map.Count : ((ListValue)source).Count;
        for (var i = 0; i < count; i++)
        {
            evaluation.Budget.Spend(1);
            Bind(source, i, evaluation.Locals);
            var wanted = Condition is null ? BoolValue.True : evaluation.Of(Condition);
            if (wanted is not BoolValue truth) yield return NoBool(wanted);
            else if (truth.IsTrue) yield return evaluation.Of(Body);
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
            if (result is not BoolValue truth) failure ??= NoBool(result);
            else if (truth.IsTrue == decisive) return decisive;
        }
        return failure ?? !decisive;
    }

    private Value IsOneTrue(IEnumerable<Value> results)
    {
        var count = 0;
        foreach (var result in results)
        {
            if (result is not BoolValue truth) return NoBool(result);
            if (truth.IsTrue) count++;
        }
        return new BoolValue(count == 1);
    }

    // The keys arrive in sorted order. The results are lazy, so the loop variable still holds each result's key.
    private Value ToMap(IEnumerable<Value> results, Evaluation evaluation)
    {
        var entries = new List<(Value, Value)>();
        foreach (var result in results)
        {
            if (result is Failure) return result;
            evaluation.Budget.BuildElements(2);
            entries.Add((evaluation.Locals[Slot], result));
        }
        return new MapValue([.. entries], evaluation.Budget);
    }

    private Failure NoBool(Value found) => Failure.Needs(Form.Shown, Kinds.Bool, found);
}
