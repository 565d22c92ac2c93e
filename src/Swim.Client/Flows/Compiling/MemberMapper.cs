using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Handlers;
using Swim.Client.Values;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Maps the C# members of a type to their names in JSON, for the typed flow compiler. It selects members from a symbolic <c>FlowValue</c>
/// of that type, and builds such a value from its members.
/// </summary>
internal sealed class MemberMapper(Type type, JsonSerializerOptions json)
{
    private readonly JsonTypeInfo _info = json.GetTypeInfo(type);

    /// <summary>Gets whether every value of the type is serialized as an object with the same members.</summary>
    public bool HasFixedProperties =>
        _info is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
            && !SerializedProperties.Any(static property => property.IsExtensionData);

    private IEnumerable<JsonPropertyInfo> SerializedProperties => _info.Properties.Where(static property => property.Get is not null);

    /// <summary>Gets the properties that survive a round trip, because they are both serialized and deserialized.</summary>
    private IEnumerable<JsonPropertyInfo> RoundTrippedProperties =>
        SerializedProperties.Where(property => property.Set is not null || property.AssociatedParameter is not null
        || (property.ObjectCreationHandling ?? _info.PreferredPropertyObjectCreationHandling ?? json.PreferredObjectCreationHandling)
            == JsonObjectCreationHandling.Populate);

    /// <summary>Returns the JSON of a value type's default value, or null for other types.</summary>
    public static JsonNode? DefaultOf(Type type, JsonSerializerOptions json) => type.IsValueType && type != typeof(JsonElement)
        ? JsonSerializer.SerializeToNode(Activator.CreateInstance(type), json.GetTypeInfo(type))
        : null;

    public FlowValue SelectMember(FlowValue whole, string member) => SelectMember(whole, Find(member));

    /// <summary>
    /// Builds an object from its members. Throws if a round-tripped property is missing, because nodes run no C# initializers.
    /// </summary>
    public FlowValue Build(params (string Member, FlowValue Value)[] parts)
    {
        var members = new Dictionary<string, FlowValue>(StringComparer.Ordinal);
        foreach (var (member, value) in parts) members[Find(member).Name] = value;
        return RoundTrippedProperties.FirstOrDefault(property => !members.ContainsKey(property.Name)) is { } unset
            ? throw new InvalidOperationException($"A flow that builds a {type.Name} must set '{unset.Name}' too: no initializer runs.")
            : new FlowValue.Members(members);
    }

    /// <summary>Splits a value into one task argument for each property, because a document must name each argument of a task.</summary>
    public FlowValue AsArguments(FlowValue input, string tool)
    {
        if (input is FlowValue.Members) return input;
        if (!HasFixedProperties)
            throw new InvalidOperationException($"The input of {tool}, {type.Name}, has no fixed properties: put it into a record.");
        var arguments = RoundTrippedProperties.ToDictionary(static property => property.Name, property => SelectMember(input, property));
        var restored = new ReadOnlyMembers(_info).RestoreTargets;
        foreach (var property in SerializedProperties.Where(property => restored.ContainsKey(property.Name)))
            arguments.TryAdd(property.Name, SelectOrDefault(input, property));
        return new FlowValue.Members(arguments);
    }

    /// <summary>
    /// Works like <c>AsArguments</c> for a value that may be null. An additional argument says whether the value is null.
    /// </summary>
    public FlowValue AsNullableArguments(FlowValue.Computed whole, string tool)
    {
        var arguments = ((FlowValue.Members)AsArguments(whole, tool)).ByName.ToDictionary(
            static argument => argument.Key,
            FlowValue (argument) =>
                new FlowValue.Computed(() => $"{whole.Text()} == null ? null : {((FlowValue.Computed)argument.Value).Text()}"));
        arguments[HandlerInputs.NullMarker] = new FlowValue.Computed(() => $"{whole.Text()} == null");
        return new FlowValue.Members(arguments);
    }

    // The member may be named by a constructor parameter, whose case can differ from that of its property.
    private JsonPropertyInfo Find(string member) => Find(member, StringComparison.Ordinal)
        ?? Find(member, StringComparison.OrdinalIgnoreCase)
        ?? throw new InvalidOperationException($"{type.Name}.{member} is no property in JSON, so a flow cannot use it. A step can.");

    private JsonPropertyInfo? Find(string member, StringComparison comparison) =>
        SerializedProperties.FirstOrDefault(candidate => member.Equals((candidate.AttributeProvider as MemberInfo)?.Name, comparison));

    private FlowValue SelectMember(FlowValue whole, JsonPropertyInfo property) => whole switch
    {
        FlowValue.Computed source =>
            new FlowValue.Computed(() => OrDefault($"{source.Text()}[{DocumentSyntax.Quote(property.Name)}]", property)),
        FlowValue.Members built when built.ByName.TryGetValue(property.Name, out var part) => part,
        FlowValue.Members when MayBeMissing(property) && RoundTrippedProperties.Contains(property) =>
            FlowValue.Of(DefaultOf(property.PropertyType, json)),
        _ => throw new InvalidOperationException($"The {type.Name} that the flow builds has no '{property.Name}': compute it in a step."),
    };

    // Selects a read-only member, with a fallback to its default value. A record that a lambda builds lacks such members, and may reach
    // this point through a task.
    private FlowValue SelectOrDefault(FlowValue whole, JsonPropertyInfo property) =>
        whole is FlowValue.Computed source && HasDefault(property.PropertyType)
        ? new FlowValue.Computed(() => WithDefault($"{source.Text()}[{DocumentSyntax.Quote(property.Name)}]", property))
        : SelectMember(whole, property);

    private bool HasDefault(Type member)
    {
        try
        {
            DefaultOf(member, json);
            return true;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // A struct's default value may not be serializable, as with `ImmutableArray`.
            return false;
        }
    }

    private string OrDefault(string path, JsonPropertyInfo property) => MayBeMissing(property) ? WithDefault(path, property) : path;

    private string WithDefault(string path, JsonPropertyInfo property) =>
        DefaultOf(property.PropertyType, json) is { } value ? $"default({path}, json({DocumentSyntax.Quote(value.ToJsonString())}))"
        : $"default({path}, null)";

    private bool MayBeMissing(JsonPropertyInfo property) => (property.IsGetNullable && RoundTrippedProperties.Contains(property))
        || property.ShouldSerialize is not null || json.DefaultIgnoreCondition != JsonIgnoreCondition.Never;
}
