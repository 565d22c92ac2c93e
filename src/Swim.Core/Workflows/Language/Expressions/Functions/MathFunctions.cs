namespace Swim.Core.Workflows;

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
        NumericFunction("math.abs", integer => IntValue.Checked(Int128.Abs(integer)), Math.Abs),
        NumericFunction("math.sign", integer => (long)Math.Sign(integer), real => double.IsNaN(real) ? real : Math.Sign(real)),
        new("math.isNaN", [ValueKinds.Number], call => double.IsNaN(call.Real(0))),
        new("math.isInf", [ValueKinds.Number], call => double.IsInfinity(call.Real(0))),
        new("math.isFinite", [ValueKinds.Number], call => double.IsFinite(call.Real(0))),
        new("math.bitAnd", [ValueKinds.Int, ValueKinds.Int], call => call.Int(0) & call.Int(1)),
        new("math.bitOr", [ValueKinds.Int, ValueKinds.Int], call => call.Int(0) | call.Int(1)),
        new("math.bitXor", [ValueKinds.Int, ValueKinds.Int], call => call.Int(0) ^ call.Int(1)),
        new("math.bitNot", [ValueKinds.Int], call => ~call.Int(0)),
        Shift("math.bitShiftLeft", (integer, bits) => integer << bits),
        Shift("math.bitShiftRight", (integer, bits) => integer >>> bits),
    ];

    private static Function Rounding(string name, Func<double, double> round) => NumericFunction(name, integer => integer, round);

    private static Function NumericFunction(string name, Func<long, Value> ofInt, Func<double, double> ofDouble) =>
        new(name, [ValueKinds.Number], call => call[0] is IntValue number ? ofInt(number.Integer) : ofDouble(call.Real(0)));

    private static Function Shift(string name, Func<long, int, long> shift) => new(name, [ValueKinds.Int, ValueKinds.Int],
        call => call.Int(1) switch
    {
        < 0 => new ErrorValue("A shift needs a count of 0 or more"),
        >= IntBits => new IntValue(0),
        var bits => new IntValue(shift(call.Int(0), (int)bits)),
    });
}
