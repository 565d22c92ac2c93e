using System.Text.Json;
using Swim.Client.Handlers;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Describes the arguments that the lambda of a flow step or a compensation passes to its handler, and converts them into the task's
/// <c>arguments</c> field.
/// </summary>
/// <param name="Inputs">The handler's parameters.</param>
/// <param name="Values">For each parameter, the type of the argument and the projection that computes it from the step's input.</param>
internal sealed record StepArguments(HandlerInputs Inputs, IReadOnlyList<(Type Type, Projection Projection)> Values)
{
    /// <summary>
    /// Returns the task's arguments, or null if the handler takes none. If the handler takes a single record, the record's members are the
    /// arguments where possible. Otherwise, the record is passed whole under a reserved name.
    /// </summary>
    public FlowValue? Build(FlowValue input, string tool, JsonSerializerOptions json, bool passesNull)
    {
        var values = Values.Select(value => value.Projection([input], json)).ToList();
        if (values.Count == 0) return null;
        if (Inputs.RecordFor(json) is null)
            return new FlowValue.Members(Inputs.All.Select(parameter => HandlerInputs.NameOf(parameter, json)).Zip(values).ToDictionary());

        var record = values[0];
        if (record is FlowValue.Members { ByName.Keys: var names } && !HandlerInputs.AreReserved(names)) return record;
        var mapper = new MemberMapper(Nullable.GetUnderlyingType(Values[0].Type) ?? Values[0].Type, json);
        if (record is not FlowValue.Computed whole || !mapper.HasFixedProperties)
            return new FlowValue.Members(new() { [HandlerInputs.WholeValue] = record });
        return passesNull && HandlerInputs.IsNullable(Inputs.All[0])
            ? mapper.AsNullableArguments(whole, tool)
            : mapper.AsArguments(whole, tool);
    }
}
