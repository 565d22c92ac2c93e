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
internal sealed class Contract(Type type, JsonSerializerOptions json)
{
    private readonly JsonTypeInfo _info = json.GetTypeInfo(type);

    /// <summary>Gets whether every value of the type is serialized as an object with the same members.</summary>
    public bool HasFixedProperties =>
        _info is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } && !Written.Any(static one => one.IsExtensionData);

    private IEnumerable<JsonPropertyInfo> Written => _info.Properties.Where(static property => property.Get is not null);

    /// <summary>Gets the properties that survive a round trip, because they are both serialized and deserialized.</summary>
    private IEnumerable<JsonPropertyInfo> Carried => Written.Where(one => one.Set is not null || one.AssociatedParameter is not null
        || (one.ObjectCreationHandling ?? _info.PreferredPropertyObjectCreationHandling ?? json.PreferredObjectCreationHandling)
            == JsonObjectCreationHandling.Populate);

    /// <summary>Returns the JSON of a value type's default value, or null for other types.</summary>
    public static JsonNode? DefaultOf(Type type, JsonSerializerOptions json) => type.IsValueType && type != typeof(JsonElement)
        ? JsonSerializer.SerializeToNode(Activator.CreateInstance(type), json.GetTypeInfo(type))
        : null;

    public Wire Pick(Wire whole, string member) => Pick(whole, Find(member));

    /// <summary>
    /// Builds an object from its members. Throws if a round-tripped property is missing, because nodes run no C# initializers.
    /// </summary>
    public Wire Build(params (string Member, Wire Value)[] parts)
    {
        var members = new Dictionary<string, Wire>(StringComparer.Ordinal);
        foreach (var (member, value) in parts) members[Find(member).Name] = value;
        return Carried.FirstOrDefault(property => !members.ContainsKey(property.Name)) is { } unset
            ? throw new InvalidOperationException($"A flow that builds a {type.Name} must set '{unset.Name}' too: no initializer runs.")
            : new Wire.Members(members);
    }

    /// <summary>Splits a value into one task argument for each property, because a document must name each argument of a task.</summary>
    public Wire AsArguments(Wire input, string tool)
    {
        if (input is Wire.Members) return input;
        if (!HasFixedProperties)
            throw new InvalidOperationException($"The input of {tool}, {type.Name}, has no fixed properties: put it into a record.");
        var arguments = Carried.ToDictionary(static property => property.Name, property => Pick(input, property));
        var restored = new ReadOnlyMembers(_info).Places;
        foreach (var property in Written.Where(one => restored.ContainsKey(one.Name)))
            arguments.TryAdd(property.Name, PickIfThere(input, property));
        return new Wire.Members(arguments);
    }

    /// <summary>
    /// Works like <c>AsArguments</c> for a value that may be null. An additional argument says whether the value is null.
    /// </summary>
    public Wire AsNullableArguments(Wire.Computed whole, string tool)
    {
        var arguments = ((Wire.Members)AsArguments(whole, tool)).ByName.ToDictionary(
            static argument => argument.Key,
            Wire (argument) => new Wire.Computed(() => $"{whole.Text()} == null ? null : {((Wire.Computed)argument.Value).Text()}"));
        arguments[HandlerInputs.NullMark] = new Wire.Computed(() => $"{whole.Text()} == null");
        return new Wire.Members(arguments);
    }

    // The member may be named by a constructor parameter, whose case can differ from that of its property.
    private JsonPropertyInfo Find(string member) => Find(member, StringComparison.Ordinal)
        ?? Find(member, StringComparison.OrdinalIgnoreCase)
        ?? throw new InvalidOperationException($"{type.Name}.{member} is no property in JSON, so a flow cannot use it. A step can.");

    private JsonPropertyInfo? Find(string member, StringComparison comparison) =>
        Written.FirstOrDefault(property => member.Equals((property.AttributeProvider as MemberInfo)?.Name, comparison));

    private Wire Pick(Wire whole, JsonPropertyInfo property) => whole switch
    {
        Wire.Computed source => new Wire.Computed(() => OrDefault($"{source.Text()}[{Spelling.Quote(property.Name)}]", property)),
        Wire.Members known when known.ByName.TryGetValue(property.Name, out var part) => part,
        Wire.Members when MayBeMissing(property) && Carried.Contains(property) => Wire.Of(DefaultOf(property.PropertyType, json)),
        _ => throw new InvalidOperationException($"The {type.Name} that the flow builds has no '{property.Name}': compute it in a step."),
    };

    // Selects a read-only member, with a fallback to its default value. A record that a lambda builds lacks such members, and may reach
    // this point through a task.
    private Wire PickIfThere(Wire whole, JsonPropertyInfo property) => whole is Wire.Computed source && HasDefault(property.PropertyType)
        ? new Wire.Computed(() => WithDefault($"{source.Text()}[{Spelling.Quote(property.Name)}]", property))
        : Pick(whole, property);

    private bool HasDefault(Type member)
    {
        try
        {
            DefaultOf(member, json);
            return true;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // A struct's default value may not be serializable, as with `ImmutableArray`.
            return false;
        }
    }

    private string OrDefault(string path, JsonPropertyInfo property) => MayBeMissing(property) ? WithDefault(path, property) : path;

    private string WithDefault(string path, JsonPropertyInfo property) =>
        DefaultOf(property.PropertyType, json) is { } value ? $"default({path}, json({Spelling.Quote(value.ToJsonString())}))"
        : $"default({path}, null)";

    private bool MayBeMissing(JsonPropertyInfo property) => (property.IsGetNullable && Carried.Contains(property))
        || property.ShouldSerialize is not null || json.DefaultIgnoreCondition != JsonIgnoreCondition.Never;
}
