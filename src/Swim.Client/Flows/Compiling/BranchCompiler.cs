using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Compiles a typed flow's <c>If</c> or <c>Choose</c> into tasks: a conditional gate task before each branch, and a join task after both.
/// No child workflow is used, so choices can be nested to any depth, and a failure keeps its own error code.
/// </summary>
internal static class BranchCompiler
{
    public static FlowPort CompileEither<TLeft, TRight>(FlowPort input, UntypedFlow left, UntypedFlow right, JsonSerializerOptions json)
    {
        if (input.KnownCase is var (isLeft, content)) return (isLeft ? left : right).Apply(content, json);
        var condition = Part(nameof(Either<,>.IsLeft)).Value;
        return Compile(condition, (left, Part(nameof(Either<,>.Left))), (right, Part(nameof(Either<,>.Right))), json);

        FlowPort Part(string member) => input.SelectMember<Either<TLeft, TRight>>(member, json);
    }

    /// <summary>Compiles both branches or, if the condition is a constant, only the branch that it selects.</summary>
    public static FlowPort Compile(FlowValue condition, (UntypedFlow Flow, FlowPort Input) whenTrue,
        (UntypedFlow Flow, FlowPort Input) whenFalse, JsonSerializerOptions json)
    {
        if (condition is FlowValue.Computed test)
        {
            var then = new Branch(new object(), IsThen: true);
            return Join(
                CompileBranch(then, test.Text, whenTrue, json), CompileBranch(then.Opposite, () => $"!{test.Text()}", whenFalse, json));
        }

        var (flow, input) = condition.Write()!.GetValue<bool>() ? whenTrue : whenFalse;
        return flow.Apply(input, json);
    }

    private static PlannedTask CompileBranch(
        Branch side, Func<string> when, (UntypedFlow Flow, FlowPort Input) branch, JsonSerializerOptions json)
    {
        var gate = new PlannedTask(
            side.IsThen ? "then" : "else", branch.Input.Dependencies, _ => PlannedTask.Echo(FlowValue.Of(true)).With("when", when()))
        {
            Opens = side,
        };
        return branch.Flow.Apply(new FlowPort(branch.Input.Value, [gate]), json).AsTask();
    }

    // The join runs if any branch has succeeded. With `none_failed`, it would also run when the whole choice is inside a skipped branch.
    private static FlowPort Join(PlannedTask whenTrue, PlannedTask whenFalse)
    {
        var value =
            new FlowValue.Computed(() => $"$STATE[{whenTrue.Id}] == 'SUCCEEDED' ? $OUTPUT[{whenTrue.Id}] : $OUTPUT[{whenFalse.Id}]");
        return new PlannedTask("chosen", [whenTrue, whenFalse], _ => PlannedTask.Echo(value).With("run_if", "any_succeeded"))
        {
            IsJoin = true,
        }.Output;
    }
}

/// <summary>Identifies one of the two branches of a choice.</summary>
internal sealed record Branch(object Choice, bool IsThen)
{
    public Branch Opposite => this with { IsThen = !IsThen };
}
