using Swim.Core.Workflows.Expressions.Matching;
using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>
/// A function of the language. <c>x.f(y)</c> is <c>f(x, y)</c>. The body sees only arguments of the types that it asks for, and one
/// reading of each string among them is paid.
/// </summary>
internal sealed record Function(string Name, Kinds[] Parameters, Func<Call, Value> Body)
{
    /// <summary>How many of the last parameters may be left out.</summary>
    public int Optional { get; init; }

    /// <summary>Several arguments are taken as one list.</summary>
    public bool Gathers { get; init; }

    /// <summary>The price of a call, beside that of the sizes.</summary>
    public int Steps { get; init; } = 4;

    public Value Invoke(Call call)
    {
        call.Budget.Spend(Steps);
        for (var i = 0; i < call.Count; i++)
        {
            if (!call[i].Is(Parameters[i])) return Failure.Needs(Name + "()", Parameters[i], call[i]);
            if (call[i] is TextValue text) call.Budget.ReadText(text.Text.Length);
        }
        return Body(call);
    }
}

/// <summary>The arguments of one call, and what the evaluation lends to it.</summary>
internal readonly record struct Call(Value[] Arguments, Budget Budget, Patterns Patterns)
{
    public int Count => Arguments.Length;

    public Value this[int index] => Arguments[index];

    public string Text(int index) => ((TextValue)this[index]).Text;

    public long Int(int index, long absent = 0) => index < Count ? ((IntValue)this[index]).Whole : absent;

    public double Real(int index) => ((NumberValue)this[index]).Real;

    public ListValue List(int index) => (ListValue)this[index];

    /// <summary>Pays for a string afterwards: only for one that cannot be much longer than the arguments.</summary>
    public Value Built(string text)
    {
        Budget.BuildText(text.Length);
        return text;
    }
}
