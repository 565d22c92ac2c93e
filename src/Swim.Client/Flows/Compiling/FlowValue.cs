using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents a symbolic value in the typed flow compiler: a constant, an expression that a node evaluates at run time, or an object or
/// array of such values.
/// </summary>
internal abstract record FlowValue
{
    public static FlowValue Of(JsonNode? constant) => constant switch
    {
        JsonObject members => new Members(members.ToDictionary(static member => member.Key, static member => Of(member.Value))),
        JsonArray items => new Items([.. items.Select(Of)]),
        _ => new Constant(constant),
    };

    /// <summary>
    /// Serializes a constant. Its text is parsed, because a <c>JsonNode</c> from the serializer would treat keys that differ only in case
    /// as equal.
    /// </summary>
    public static FlowValue Of(object? constant, Type type, JsonSerializerOptions json) =>
        Of(JsonNode.Parse(FlowConstants.Write(constant, type, json)));

    /// <summary>Returns the value in the syntax of a document.</summary>
    public abstract JsonNode? Write();

    /// <summary>
    /// Represents an expression that a node evaluates. Its text is produced lazily, because it contains task IDs that are assigned later.
    /// </summary>
    public sealed record Computed(Func<string> Text, bool IsVariable = false) : FlowValue
    {
        // Only a bare variable is written as a plain reference. A node would check a path in a plain reference against the input, even in a
        // branch that isn't taken.
        public override JsonNode? Write() => IsVariable ? Text() : DocumentSyntax.Embed(Text());
    }

    public sealed record Constant(JsonNode? Value) : FlowValue
    {
        public override JsonNode? Write() =>
            Value?.GetValueKind() == JsonValueKind.String ? DocumentSyntax.AsLiteral(Value.GetValue<string>()) : Value?.DeepClone();
    }

    public sealed record Members(Dictionary<string, FlowValue> ByName) : FlowValue
    {
        public override JsonNode? Write() =>
            new JsonObject(ByName.Select(static member => KeyValuePair.Create(member.Key, member.Value.Write())));
    }

    public sealed record Items(FlowValue[] InOrder) : FlowValue
    {
        public override JsonNode? Write() => new JsonArray([.. InOrder.Select(static item => item.Write())]);
    }
}
