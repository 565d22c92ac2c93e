using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>
/// The functions of CEL's math extension, for the expression language. IEEE 754 specifies each of their results exactly, so every node
/// computes the same value.
/// </summary>
internal static class MathFunctions
{
    private const int IntBits = 64;

    public static readonly Function[] All =
    [
        Rounding("math.ceil", Math.Ceiling),
        Rounding("math.floor", Math.Floor),
        Rounding("math.trunc", Math.Truncate),
        Rounding("math.round", real => Math.Round(real, MidpointRounding.AwayFromZero)),
        OfNumber("math.abs", whole => IntValue.Checked(Int128.Abs(whole)), Math.Abs),
        OfNumber("math.sign", whole => (long)Math.Sign(whole), real => double.IsNaN(real) ? real : Math.Sign(real)),
        new("math.isNaN", [Kinds.Number], call => double.IsNaN(call.Real(0))),
        new("math.isInf", [Kinds.Number], call => double.IsInfinity(call.Real(0))),
        new("math.isFinite", [Kinds.Number], call => double.IsFinite(call.Real(0))),
        new("math.bitAnd", [Kinds.Int, Kinds.Int], call => call.Int(0) & call.Int(1)),
        new("math.bitOr", [Kinds.Int, Kinds.Int], call => call.Int(0) | call.Int(1)),
        new("math.bitXor", [Kinds.Int, Kinds.Int], call => call.Int(0) ^ call.Int(1)),
        new("math.bitNot", [Kinds.Int], call => ~call.Int(0)),
        Shift("math.bitShiftLeft", (whole, bits) => whole << bits),
        Shift("math.bitShiftRight", (whole, bits) => whole >>> bits),
    ];

    private static Function Rounding(string name, Func<double, double> round) => OfNumber(name, whole => whole, round);

    private static Function OfNumber(string name, Func<long, Value> ofInt, Func<double, double> ofDouble) =>
        new(name, [Kinds.Number], call => call[0] is IntValue number ? ofInt(number.Whole) : ofDouble(call.Real(0)));

    private static Function Shift(string name, Func<long, int, long> shift) => new(name, [Kinds.Int, Kinds.Int], call => call.Int(1) switch
    {
        < 0 => new Failure("A shift needs a count of 0 or more"),
        >= IntBits => new IntValue(0),
        var bits => new IntValue(shift(call.Int(0), (int)bits)),
    });
}
