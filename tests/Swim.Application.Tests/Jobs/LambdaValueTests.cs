using System.Linq.Expressions;

namespace Swim.Application.Tests.Jobs;

public sealed class LambdaValueTests
{
    [Fact]
    public void An_argument_has_the_value_or_the_exception_that_compiled_code_gives()
    {
        int? none = null;
        int? some = 3;
        string missing = null!;
        int[] numbers = [1, 2];
        var pair = (Name: "a", At: DateTimeOffset.UnixEpoch);
        var parsed = 0;
        Expression<Func<object?>>[] arguments =
        [
            () => none.HasValue, () => none!.Value, () => some.Value, () => (long?)some, () => (int?)numbers[0], () => new int?(4),
            () => missing.Length, () => missing.Trim(), () => numbers.Contains(2), () => numbers.Single(), () => numbers.Sum(n => n * 2),
            () => pair.At.Year, () => pair.At.AddDays(1), () => $"{pair.Name}{some}", () => new Version(1, -1), () => new string('x', 2),
            () => int.TryParse("5", out parsed), () => (DayOfWeek)numbers[1], () => (int)pair.At.DayOfWeek, () => TimeSpan.Zero,
        ];

        Assert.All(arguments, static one => Assert.Equal(OutcomeOf(one.Compile()), OutcomeOf(() => Lambdas.Evaluate(one.Body))));
    }

    private static object? OutcomeOf(Func<object?> read) => Record.Exception(read)?.GetType() ?? read();
}
