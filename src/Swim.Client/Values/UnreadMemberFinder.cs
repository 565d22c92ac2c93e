using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Compares stored JSON with the type that deserializes it, and collects the members that would be dropped, at any depth. It also rates how
/// likely each one is to have been renamed. Workers use it for warnings, and <c>SwimReplay</c> uses it to check stored runs against new
/// code.
/// </summary>
internal sealed class UnreadMemberFinder(ValueJson json)
{
    // Each level of evidence has its own limit, so that a large object that is read only in part can't hide a rename.
    private const int CountMax = 256;

    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };
    private static readonly ConditionalWeakTable<JsonTypeInfo, Target[]> Targets = [];

    private readonly Dictionary<RenameEvidence, int> _counts = [];
    private readonly StringComparer _nameComparer =
        json.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    public HashSet<UnreadMember> Found { get; } = [];

    /// <summary>Gets whether a stored member counts as read if the type has it, but marks it with <c>[JsonIgnore]</c>.</summary>
    public bool SkipsIgnored { get; init; }

    public static IReadOnlyCollection<UnreadMember> Find(string stored, Type type, ValueJson json)
    {
        if (type == typeof(string) || type == typeof(JsonElement) || !stored.Contains('{', StringComparison.Ordinal)) return [];
        using var document = LongJson.Parse(stored, AnyDepth);
        var finder = new UnreadMemberFinder(json);
        finder.Visit(document.RootElement, type);
        return finder.Found;
    }

    public void Visit(JsonElement value, Type type)
    {
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return;
        try
        {
            Visit(value, json.ReadingContractOf(type));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // This check is only advisory, so a name or type that can't be inspected must not make a deserialized value fail.
        }
    }

    /// <summary>Matches stored members with their targets. Returns the settable targets that get no value.</summary>
    public List<Target> VisitMembers(IEnumerable<JsonProperty> members, string owner, Target[] targets, bool hasExtensionData = false)
    {
        var unfilled = targets.Where(static target => target.IsSettable).ToList();
        var unread = new List<JsonProperty>();
        foreach (var member in members)
        {
            var name = member.Name;
            if (Array.Find(targets, candidate => candidate.Names.Contains(name, _nameComparer)) is not { } target) unread.Add(member);
            else if (unfilled.Remove(target) && !target.HasConverter) Visit(member.Value, target.Type);
        }

        foreach (var member in unread.Where(member => !hasExtensionData && member.Value.ValueKind != JsonValueKind.Null))
            Add(new(owner, member.Name, EvidenceFor(member.Value, unfilled, unread.Count)));
        return unfilled;
    }

    private static Target TargetOf(JsonPropertyInfo property) =>
        new([property.Name], property.PropertyType, property.IsSetNullable || property.AssociatedParameter is { HasDefaultValue: true })
        {
            IsSettable = property is not { Set: null, AssociatedParameter: null },
            HasConverter = property.CustomConverter is not null,
            Getter = property.ShouldSerialize is null ? (property.AttributeProvider as PropertyInfo)?.GetMethod : null,
        };

    /// <summary>Returns true if the first getter's IL only calls the second getter, as in <c>OldName =&gt; NewName</c>.</summary>
    private static bool Forwards(Target from, Target to) => to.Getter is not null
        && ILInstruction.Decode(from.Getter) is [_, { Member: { } called }, _] && called.HasSameMetadataDefinitionAs(to.Getter);

    // A property with [JsonIgnore] has neither accessor.
    private static Target[] TargetsOf(JsonTypeInfo contract) =>
        [.. contract.Properties.Where(static property => property is not { Get: null, Set: null }).Select(TargetOf)];

    private static bool HasExactly(JsonElement value, Target[] targets)
    {
        if (value.GetPropertyCount() != targets.Length) return false;
        foreach (var target in targets)
        {
            if (!value.TryGetProperty(target.Names[0], out _)) return false;
        }

        return true;
    }

    private void Visit(JsonElement value, JsonTypeInfo contract)
    {
        string? discriminator = null;
        if (value.ValueKind == JsonValueKind.Object && contract.PolymorphismOptions is { } polymorphism)
        {
            discriminator = polymorphism.TypeDiscriminatorPropertyName;
            var typeName = value.TryGetProperty(discriminator, out var stored) ? stored.ToString() : null;
            if (polymorphism.DerivedTypes.FirstOrDefault(form => form.TypeDiscriminator?.ToString() == typeName).DerivedType is { } derived)
            {
                // A derived type without a discriminator is meant to be read as its base.
                if (typeName is null) return;
                contract = json.ReadingContractOf(derived);
            }
        }

        switch (contract.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                foreach (var item in value.EnumerateArray()) Visit(item, contract.ElementType!);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object) when value.TryGetProperty("$values", out var items):
                Visit(items, contract.Type);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                foreach (var entry in value.EnumerateObject()) Visit(entry.Value, contract.ElementType!);
                break;
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                VisitObject(value, contract, discriminator);
                break;
        }
    }

    private void VisitObject(JsonElement value, JsonTypeInfo contract, string? discriminator)
    {
        var targets = Targets.GetValue(contract, TargetsOf);
        if (!HasExactly(value, targets))
        {
            VisitChangedObject(value, contract, targets, discriminator);
            return;
        }

        // This is the usual case, so it avoids the lists and strings of a full comparison.
        foreach (var target in targets)
        {
            if (target is { IsSettable: true, HasConverter: false }) Visit(value.GetProperty(target.Names[0]), target.Type);
        }
    }

    private void VisitChangedObject(JsonElement value, JsonTypeInfo contract, Target[] targets, string? discriminator)
    {
        var owner = TypeNames.Of(contract.Type);
        var members = value.EnumerateObject().Where(member => member.Name is not ("$id" or "$ref") and var name && name != discriminator);
        if (SkipsIgnored)
        {
            var ignored = contract.Properties.Where(static property => property is { Get: null, Set: null });
            members = members.ExceptBy(ignored.Select(static property => property.Name), static member => member.Name, _nameComparer);
        }

        var unfilled = VisitMembers(members, owner, targets, contract.Properties.Any(static property => property.IsExtensionData));
        if (unfilled.Count == 0 || json.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never) return;

        // A computed property loses nothing, unless it is the old name of a member and forwards to the new one.
        foreach (var getter in targets.Where(target => !target.IsSettable && value.TryGetProperty(target.Names[0], out _)))
        {
            if (unfilled.Exists(target => Forwards(getter, target))) Add(new(owner, getter.Names[0], RenameEvidence.Strong));
        }
    }

    private RenameEvidence EvidenceFor(JsonElement value, List<Target> unfilled, int unreadCount)
    {
        if (unfilled.Exists(target => !target.IsOptional && CanHold(target, value))) return RenameEvidence.Strong;
        return unfilled.Count == unreadCount && unfilled.Exists(target => !target.IsOptional || CanHold(target, value))
            ? RenameEvidence.Weak
            : RenameEvidence.None;
    }

    private bool CanHold(Target target, JsonElement value)
    {
        if (target.HasConverter) return true;
        var type = Nullable.GetUnderlyingType(target.Type) ?? target.Type;
        return (json.ReadingContractOf(target.Type).Kind, Type.GetTypeCode(type)) switch
        {
            (JsonTypeInfoKind.Enumerable, _) => value.ValueKind == JsonValueKind.Array,
            (not JsonTypeInfoKind.None, _) => value.ValueKind == JsonValueKind.Object,
            (_, TypeCode.Object) => true,
            (_, TypeCode.Boolean) => value.ValueKind is JsonValueKind.True or JsonValueKind.False,
            (_, TypeCode.String or TypeCode.Char or TypeCode.DateTime) => value.ValueKind == JsonValueKind.String,
            _ => value.ValueKind == JsonValueKind.Number || (type.IsEnum && value.ValueKind == JsonValueKind.String),
        };
    }

    private void Add(UnreadMember member)
    {
        var count = _counts.GetValueOrDefault(member.Evidence);
        if (count < CountMax && Found.Add(member)) _counts[member.Evidence] = count + 1;
    }

    /// <summary>A property or parameter that can receive a stored member under one of its names.</summary>
    internal sealed record Target(string[] Names, Type Type, bool IsOptional)
    {
        public bool IsSettable { get; init; } = true;

        public bool HasConverter { get; init; }

        /// <summary>Gets the getter of a property that is always serialized, or null.</summary>
        public MethodInfo? Getter { get; init; }
    }
}
