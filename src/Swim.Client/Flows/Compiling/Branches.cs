using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Compiles a typed flow's <c>If</c> or <c>Choose</c> into tasks: a conditional gate task before each branch, and a join task after both.
/// No child workflow is used, so choices can be nested to any depth, and a failure keeps its own error code.
/// </summary>
internal static class Branches
{
    public static Port OfEither<TLeft, TRight>(Port input, Term left, Term right, JsonSerializerOptions json)
    {
        if (input.Case is var (isLeft, content)) return (isLeft ? left : right).Apply(content, json);
        var condition = Part(nameof(Either<,>.IsLeft)).Value;
        return Of(condition, (left, Part(nameof(Either<,>.Left))), (right, Part(nameof(Either<,>.Right))), json);

        Port Part(string member) => input.Part<Either<TLeft, TRight>>(member, json);
    }

    /// <summary>Compiles both branches or, if the condition is a constant, only the branch that it selects.</summary>
    public static Port Of(Wire condition, (Term Flow, Port Input) yes, (Term Flow, Port Input) no, JsonSerializerOptions json)
    {
        if (condition is Wire.Computed test)
            return Join(Gated("then", test.Text, yes, json), Gated("else", () => $"!{test.Text()}", no, json));
        var (flow, input) = condition.Write()!.GetValue<bool>() ? yes : no;
        return flow.Apply(input, json);
    }

    private static PlannedTask Gated(string name, Func<string> when, (Term Flow, Port Input) branch, JsonSerializerOptions json)
    {
        var gate = new PlannedTask(name, branch.Input.After, _ => PlannedTask.Echo(Wire.Of(true)).With("when", when()));
        return branch.Flow.Apply(new Port(branch.Input.Value, [gate]), json).AsTask();
    }

    // The join runs if any branch has succeeded. With `none_failed`, it would also run when the whole choice is inside a skipped branch.
    private static Port Join(PlannedTask yes, PlannedTask no)
    {
        var value = new Wire.Computed(() => $"$STATE[{yes.Id}] == 'SUCCEEDED' ? $OUTPUT[{yes.Id}] : $OUTPUT[{no.Id}]");
        return new PlannedTask("chosen", [yes, no], _ => PlannedTask.Echo(value).With("run_if", "any_succeeded")).Output;
    }
}
