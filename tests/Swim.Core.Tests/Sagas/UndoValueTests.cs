using Swim.Core.Contract;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>A step between a charge and a failure returns a value that its undo does not expect.</summary>
public sealed class UndoValueTests
{
    [Theory]
    [InlineData("null")]
    [InlineData("{hold: null}")]
    public void A_path_through_null_gives_the_undo_null(string value)
    {
        const string Undo = "echo(`back $OUTPUT[redeem].hold.id`)";

        Assert.Equal("back null, refund; 2 undone", RollBack(value, Undo));
    }

    [Theory]
    [InlineData("{other: 1}", "echo($OUTPUT[redeem].id)", "OUTPUT_PATH_NOT_FOUND")]
    [InlineData("7", "echo($OUTPUT[redeem].id)", "OUTPUT_PATH_NOT_FOUND")]
    [InlineData("null", "echo(`${{ $OUTPUT[redeem].id + 1 }}`)", "EXPRESSION_FAILED")]
    [InlineData("{id: text}", "after($OUTPUT[redeem].id, x)", "INVALID_ARGUMENT")]
    [InlineData("[1]", "echo(x), concurrency: $OUTPUT[redeem].id", "OUTPUT_PATH_NOT_FOUND")]
    [InlineData("big", "echo([$OUTPUT[redeem], $OUTPUT[redeem], $OUTPUT[redeem]])", "ARGUMENTS_TOO_LARGE")]
    public void An_undo_that_cannot_take_the_value_fails_and_holds_nothing_back(string value, string undo, string code) =>
        Assert.Equal($"refund; 1 undone, {code}", RollBack(value, undo));

    [Fact]
    public void An_undo_reads_an_output_of_the_greatest_depth()
    {
        var deep = $"{{id: back, rest: {new string('[', 63)}{new string(']', 63)}}}";

        Assert.Equal("back, refund; 2 undone", RollBack(deep, "echo($OUTPUT[redeem].id)"));
    }

    private static string RollBack(string value, string undo)
    {
        var cluster = new FlowCluster { Ask = _ => value };
        var view = cluster.Submit($$"""
            {tasks: [
              {id: charge, echo(paid), compensate: {echo(refund)} },
              {id: redeem, depends_on: [charge], echo($INPUT), compensate: { {{undo}} } },
              {id: ship, depends_on: [redeem], fail(), retry: {max_attempts: 1} }]}
            """, value == "big" ? "big" : "ask").End();
        var rollback = view.Facts!.Rollback!;
        var failures = rollback.Effects.Where(static effect => effect.Standing == EffectStanding.Failed).Select(static effect => $", {effect.Code}");
        return $"{string.Join(", ", cluster.Values.Skip(3))}; {rollback.Undone} undone{string.Concat(failures)}";
    }
}
