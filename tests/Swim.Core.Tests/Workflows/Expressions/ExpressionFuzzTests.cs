using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Workflows.Expressions.Evaluating;

namespace Swim.Core.Tests.Workflows.Expressions;

public sealed class ExpressionFuzzTests
{
    private const string Noise = "()[]{}'\"\\.,?:$-!/ex0 \n\ud800";

    private static readonly string[] Symbols = ["+", "-", "*", "/", "%", "==", "<", ">=", "in", "&&", "||"];

    private static readonly (ValueKinds Kind, string[] Texts)[] Leaves =
    [
        (ValueKinds.Null, ["null", "$INPUT.missing"]),
        (ValueKinds.Bool, ["true", "false"]),
        (ValueKinds.Int, ["0", "1", "-1", "3", "9223372036854775807", "-9223372036854775808"]),
        (ValueKinds.Double, ["0.5", "1.7e308", "5e-324", "(0.0/0)", "(1.0/0)", "$INPUT.long"]),
        (ValueKinds.Text, ["''", @"'a\U0001F600'", "'%s%.2e%'", "'%x%.'", "'1e'", "'[1]'", "'-23:59'", "'1.5h'", "'2030-01-31T12:00:00.1Z'"]),
        (ValueKinds.List, ["[]", "$INPUT.list", "['a', 1.5, [null]]"]),
        (ValueKinds.Map, ["{}", "$INPUT", "{1: 2, true: 3}"]),
        (ValueKinds.Timestamp, ["timestamp(-62135596800)", "timestamp(253402300799)"]),
        (ValueKinds.Duration, ["duration('-1ns')", "duration('2562047h')"]),
    ];

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    public void Any_text_gives_a_fault_or_JSON_and_the_same_again(ulong seed)
    {
        var random = new Prng(seed);
        for (var i = 0; i < 1000; i++)
        {
            var text = Draw(random, ValueKinds.Any, 1 + random.Next(3));
            var at = random.Next(text.Length);
            if (random.Chance(300)) text = text[..at] + Noise[random.Next(Noise.Length)] + (random.Chance(200) ? "" : text[(at + 1)..]);
            if (Record.Exception(() => Check(text)) is { } thrown) Assert.Fail($"{text}: {thrown}");
        }
    }

    private static void Check(string text)
    {
        Assert.InRange(Expression.EndOfEmbedded(text + "}}", 0), -1, text.Length);
        var result = Expression.Parse(text, out var fault)?.Evaluate(_ => Input, out fault);
        Assert.Equal(result is null, fault.Length > 0);
        if (result is null) return;
        Assert.True(CanonicalJson.TryRead(CanonicalJson.Write(result), out _));
        Assert.Equal(Outcome("$INPUT", result), Outcome(text, DocumentNode.Map([.. Input.Members.Reverse()], 1, 1)));
    }

    private static string Draw(Prng random, ValueKinds kinds, int depth)
    {
        return random.Next(depth == 0 ? 1 : 10) switch
        {
            0 => Pick(Pick([.. Leaves.Where(leaf => kinds.HasFlag(leaf.Kind))]).Texts),
            1 or 2 => $"({Inner(kinds)} {Pick(Symbols)} {Inner(kinds)})",
            3 => $"default({Inner(ValueKinds.List | ValueKinds.Map)}[{Inner(ValueKinds.Any)}], -{Inner(kinds)})",
            4 => $"{Inner(ValueKinds.List | ValueKinds.Map)}.{Pick(LoopMacro.All).Name}({Pick(["x", "i, x"])}, x {Pick(Symbols)} {Inner(kinds)})",
            5 => $"({Inner(ValueKinds.Bool)} ? [{Inner(kinds)}, {Inner(kinds)}] : {{{Inner(ValueKinds.Key)}: {Inner(kinds)}}})",
            _ => CallOf(Pick(FunctionTable.All)),
        };

        string Inner(ValueKinds wanted) => Draw(random, wanted, random.Next(depth));
        T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];
        string CallOf(Function function) =>
            $"{function.Name}({string.Join(", ", function.Parameters.SkipLast(random.Next(function.OptionalCount + 1)).Select(Inner))})";
    }
}
