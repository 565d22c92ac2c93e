using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>What is known of a value before the run.</summary>
internal abstract record Wire
{
    public static Wire Of(JsonNode? constant) => constant switch
    {
        JsonObject members => new Members(members.ToDictionary(static member => member.Key, static member => Of(member.Value))),
        JsonArray items => new Items([.. items.Select(Of)]),
        _ => new Constant(constant),
    };

    /// <summary>A node that the serializer makes would take keys that differ in case for the same, so the text is parsed.</summary>
    public static Wire Of(object? constant, Type type, JsonSerializerOptions json) =>
        Of(JsonNode.Parse(FlowConstants.Write(constant, type, json)));

    /// <summary>As it stands in a document.</summary>
    public abstract JsonNode? Write();

    /// <summary>An expression. Its text has IDs of tasks, so it is made late.</summary>
    public sealed record Computed(Func<string> Text, bool IsVariable = false) : Wire
    {
        // A path in a plain reference would be checked against the input even in a branch that is not taken.
        public override JsonNode? Write() => IsVariable ? Text() : Spelling.Embed(Text());
    }

    public sealed record Constant(JsonNode? Value) : Wire
    {
        public override JsonNode? Write() =>
            Value?.GetValueKind() == JsonValueKind.String ? Spelling.AsText(Value.GetValue<string>()) : Value?.DeepClone();
    }

    public sealed record Members(Dictionary<string, Wire> ByName) : Wire
    {
        public override JsonNode? Write() => new JsonObject(ByName.Select(static one => KeyValuePair.Create(one.Key, one.Value.Write())));
    }

    public sealed record Items(Wire[] InOrder) : Wire
    {
        public override JsonNode? Write() => new JsonArray([.. InOrder.Select(static item => item.Write())]);
    }
}
