namespace Swim.Core.Workflows;

/// <summary>
/// A built-in function of the expression language, with the types that each parameter accepts. The call <c>x.f(y)</c> is the same as
/// <c>f(x, y)</c>. <c>Invoke</c> checks the arguments' types and charges for one pass over each string argument, so the body doesn't have
/// to.
/// </summary>
internal sealed record Function(string Name, ValueKinds[] Parameters, Func<FunctionCall, Value> Body)
{
    /// <summary>The number of trailing parameters that are optional.</summary>
    public int OptionalCount { get; init; }

    /// <summary>True if several arguments are collected into one list, as in <c>max(1, 2, 3)</c>.</summary>
    public bool IsVariadic { get; init; }

    /// <summary>The fixed cost of a call in steps, in addition to costs that depend on the arguments' sizes.</summary>
    public int Steps { get; init; } = 4;

    public Value Invoke(FunctionCall call)
    {
        call.Budget.Spend(Steps);
        for (var i = 0; i < call.Count; i++)
        {
            if (!call[i].Is(Parameters[i])) return ErrorValue.WrongType(Name + "()", Parameters[i], call[i]);
            if (call[i] is TextValue text) call.Budget.ChargeTextScan(text.Text.Length);
        }
        return Body(call);
    }
}

/// <summary>
/// The arguments of one call of a <c>Function</c>, together with the budget and the regular expression cache of the current evaluation.
/// </summary>
internal readonly record struct FunctionCall(Value[] Arguments, StepBudget Budget, PatternCache Patterns)
{
    public int Count => Arguments.Length;

    public Value this[int index] => Arguments[index];

    public string Text(int index) => ((TextValue)this[index]).Text;

    public long Int(int index, long defaultValue = 0) => index < Count ? ((IntValue)this[index]).Integer : defaultValue;

    public double Real(int index) => ((NumberValue)this[index]).Real;

    public ListValue List(int index) => (ListValue)this[index];

    /// <summary>
    /// Charges for a string that has already been built, and returns it. Use this only if the string can't be much longer than the
    /// arguments.
    /// </summary>
    public Value ChargeResult(string text)
    {
        Budget.ChargeNewText(text.Length);
        return text;
    }
}
