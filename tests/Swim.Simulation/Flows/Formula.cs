using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Simulation.Flows;

/// <summary>
/// A value as a document writes it, and the same as a function. So the oracle needs neither the reader nor the expression language.
/// </summary>
internal sealed record Formula(JsonNode Written, Func<FlowScope, JsonNode?> Value)
{
    /// <summary>The value of an expression that fails. Compared by reference.</summary>
    public static readonly JsonNode Fails = "fails";

    public static Formula Item => new("$ITEM", static scope => scope.Item);

    public static Formula Index => new("$INDEX", static scope => scope.Index);

    public static Formula Input => new("$INPUT", static scope => scope.Input);

    public static Formula Round => new("${{ $RUN.round }}", static scope => scope.Round);

    public static Formula Error => new("${{ $ERROR == null ? '' : $ERROR.task }}", static scope => scope.FailedTask);

    public static Formula Results => new("$RESULTS", static scope => scope.Results);

    public static Formula Failures => new("$GROUP.failed", static scope => scope.Failures);

    /// <summary>The tasks that it names.</summary>
    public IReadOnlyList<(string Task, bool IsForState)> Names { get; init; } = [];

    public static Formula Of(JsonNode constant) => new(constant, _ => constant);

    public static Formula OfOutput(string task, string written, Func<JsonNode?, JsonNode?> value) =>
        new(written, scope => value(scope.Ends[task].Output)) { Names = [(task, false)] };

    public static Formula Output(string task) => OfOutput(task, $"$OUTPUT[{task}]", static output => output);

    public static Formula OutputInStage(string stage, string task) =>
        new($"$OUTPUT[{task}]", scope => scope.Ends[stage].Output is { } all ? all[task] : scope.InStages.GetValueOrDefault(task))
        {
            Names = [(stage, false)],
        };

    public static Formula HasSucceeded(string task) =>
        new($"${{{{ $STATE[{task}] == 'SUCCEEDED' }}}}", scope => scope.Ends[task].IsSuccess) { Names = [(task, true)] };

    public static Formula List(params IReadOnlyList<Formula> parts) =>
        new(ListOf(parts.Select(static part => part.Written)), scope => ListOf(parts.Select(part => part.Value(scope))))
        {
            Names = [.. parts.SelectMany(static part => part.Names)],
        };

    public static JsonArray ListOf(IEnumerable<JsonNode?> items) => [.. items.Select(static item => item?.DeepClone())];

    /// <summary>Leaves out the members that are null.</summary>
    public static JsonObject Fields(params IEnumerable<(string Name, JsonNode? Value)> members) =>
        MapOf(members.Where(static member => member.Value is not null));

    public static JsonObject MapOf(params IEnumerable<(string Name, JsonNode? Value)> members) =>
        new(members.Select(static member => KeyValuePair.Create(member.Name, member.Value?.DeepClone())));

    public static string TextOf(JsonNode? value) => CanonicalJson.ToText(value);

    /// <summary>Of a condition; null where it fails.</summary>
    public bool? Holds(FlowScope scope) => Value(scope) is var value && value == Fails ? null : value!.GetValue<bool>();
}
