using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents a symbolic value in the typed flow compiler: a constant, an expression that a node evaluates at run time, or an object or
/// array of such values.
/// </summary>
internal abstract record Wire
{
    public static Wire Of(JsonNode? constant) => constant switch
    {
        JsonObject members => new Members(members.ToDictionary(static member => member.Key, static member => Of(member.Value))),
        JsonArray items => new Items([.. items.Select(Of)]),
        _ => new Constant(constant),
    };

    /// <summary>
    /// Serializes a constant. Its text is parsed, because a <c>JsonNode</c> from the serializer would treat keys that differ only in case
    /// as equal.
    /// </summary>
    public static Wire Of(object? constant, Type type, JsonSerializerOptions json) =>
        Of(JsonNode.Parse(FlowConstants.Write(constant, type, json)));

    /// <summary>Returns the value in the syntax of a document.</summary>
    public abstract JsonNode? Write();

    /// <summary>
    /// Represents an expression that a node evaluates. Its text is produced lazily, because it contains task IDs that are assigned later.
    /// </summary>
    public sealed record Computed(Func<string> Text, bool IsVariable = false) : Wire
    {
        // Only a bare variable is written as a plain reference. A node would check a path in a plain reference against the input, even in a
        // branch that isn't taken.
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
