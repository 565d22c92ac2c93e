using System.Text.Json;
using Swim.Client.Handlers;

namespace Swim.Client.Flows.Compiling;

/// <summary>What the lambda of a step passes to its handler.</summary>
/// <param name="Inputs">The handler's parameters.</param>
/// <param name="Values">For each of them, the type that is passed and how its value is made from the step's input.</param>
internal sealed record StepArguments(HandlerInputs Inputs, IReadOnlyList<(Type Type, Shape Shape)> Values)
{
    /// <summary>Gives the arguments of the task, or null where it has none.</summary>
    public Wire? Of(Wire input, string tool, JsonSerializerOptions json, bool passesNull)
    {
        var values = Values.Select(value => value.Shape([input], json)).ToList();
        if (values.Count == 0) return null;
        if (Inputs.RecordFor(json) is null)
            return new Wire.Members(Inputs.All.Select(parameter => HandlerInputs.NameOf(parameter, json)).Zip(values).ToDictionary());

        var record = values[0];
        if (record is Wire.Members { ByName.Keys: var names } && !HandlerInputs.AreReserved(names)) return record;
        var contract = new Contract(Nullable.GetUnderlyingType(Values[0].Type) ?? Values[0].Type, json);
        if (record is not Wire.Computed whole || !contract.HasFixedProperties)
            return new Wire.Members(new() { [HandlerInputs.WholeValue] = record });
        return passesNull && HandlerInputs.IsNullable(Inputs.All[0])
            ? contract.AsNullableArguments(whole, tool)
            : contract.AsArguments(whole, tool);
    }
}
