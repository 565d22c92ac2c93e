using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Compares stored JSON with the type that deserializes it, and collects the members that would be dropped, at any depth. It also rates how
/// likely each one is to have been renamed. A likely rename fails an attempt or blocks a run, and <c>SwimReplay</c> also reports removed
/// members.
/// </summary>
internal sealed class UnreadMemberFinder(JsonSerializerOptions options, Func<Type, JsonTypeInfo> contractOf)
{
    // Each level of evidence has its own limit, so that a large object that is read only in part can't hide a rename.
    private const int CountMax = 256;

    private static readonly ConditionalWeakTable<JsonTypeInfo, Target[]> Targets = [];

    private readonly StringComparer _nameComparer =
        options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    private List<(UnreadMember Member, JsonProperty Stored)>? _renamed;

    public UnreadMemberFinder(ValueJson json)
        : this(json.Options, json.ReadingContractOf)
    {
    }

    public HashSet<UnreadMember> Found => field ??= [];

    /// <summary>Gets whether the value is a signal's payload, to which the dashboard adds <c>by</c> and <c>comment</c>.</summary>
    public bool IsSignal { get; init; }

    private Dictionary<RenameEvidence, int> Counts => field ??= [];

    public static IReadOnlyCollection<UnreadMember> Find(string stored, Type type, ValueJson json)
    {
        var finder = new UnreadMemberFinder(json);
        finder.FindRenames(stored, type, RenameEvidence.Strong);
        return finder.Found;
    }

    /// <summary>Deserializes a stored value with the application's own contract.</summary>
    /// <exception cref="JsonException">The JSON doesn't fit the type, or one of its members seems to have been renamed.</exception>
    public static T? Read<T>(string stored, JsonTypeInfo<T> contract)
    {
        var utf8 = Encoding.UTF8.GetBytes(stored);
        var value = (T?)LongJson.Deserialize(utf8, contract);
        var finder = new UnreadMemberFinder(contract.Options, ContractOf);
        return finder.FindRenames(utf8, typeof(T), RenameEvidence.Possible) is { } renames ? throw renames.ToException() : value;

        JsonTypeInfo ContractOf(Type type)
        {
            var found = type == typeof(T) ? contract : contract.Options.GetTypeInfo(type);
            return found.Kind != JsonTypeInfoKind.None && Nullable.GetUnderlyingType(type) is { } inner ? ContractOf(inner) : found;
        }
    }

    /// <summary>Visits a value, and returns its unread members that have at least this evidence, or null if there are none.</summary>
    public Renames? FindRenames(string stored, Type type, RenameEvidence minEvidence) =>
        FindRenames(Encoding.UTF8.GetBytes(stored), type, minEvidence);

    /// <inheritdoc cref="FindRenames(string, Type, RenameEvidence)"/>
    public Renames? FindRenames(byte[] stored, Type type, RenameEvidence minEvidence)
    {
        if (type == typeof(string) || type == typeof(JsonElement) || !stored.AsSpan().Contains((byte)'{')) return null;
        using var document = JsonDocument.Parse(stored, new JsonDocumentOptions
        {
            MaxDepth = int.MaxValue,
            AllowTrailingCommas = options.AllowTrailingCommas,
            CommentHandling = options.ReadCommentHandling,
        });
        Visit(document.RootElement, type);
        return RenamesIn(document.RootElement, minEvidence);
    }

    /// <summary>Works like <c>FindRenames</c> for a value that has already been visited.</summary>
    public Renames? RenamesIn(JsonElement root, RenameEvidence minEvidence)
    {
        if (_renamed is null) return null;
        var text = JsonMarshal.GetRawUtf8Value(root);
        var places = new List<(UnreadMember, Range)>();
        foreach (var (member, stored) in _renamed)
        {
            var name = JsonMarshal.GetRawUtf8PropertyName(stored);
            if (member.Evidence >= minEvidence && text.Overlaps(name, out var start)) places.Add((member, start..(start + name.Length)));
        }

        return places.Count == 0 ? null : new Renames(text.ToArray(), places);
    }

    public void Visit(JsonElement value, Type type)
    {
        JsonTypeInfo? contract = null;
        Visit(value, type, ref contract);
    }

    /// <summary>Matches the members of a stored object with their targets. Returns the targets that get no value.</summary>
    public List<Target> VisitMembers(IEnumerable<JsonProperty> members, string owner, Target[] targets, bool hasExtensionData = false)
    {
        var unfilled = targets.Where(static target => target.IsSettable).ToList();
        var unread = new List<JsonProperty>();
        foreach (var member in members)
        {
            var name = member.Name;
            if (name is Handlers.HandlerInputs.NullMarker or Workflows.Calls.StateArgument.Name) continue;
            if (Array.Find(targets, candidate => candidate.Names.Contains(name, _nameComparer)) is not { } target) unread.Add(member);
            else if (target.IsIgnored && !target.IsSettable) Add(new(owner, name, RenameEvidence.None), member);
            else if (unfilled.Remove(target) && !target.HasConverter) Visit(member.Value, target.Type);
        }

        unfilled.RemoveAll(static target => target.IsIgnored);
        foreach (var member in hasExtensionData ? [] : unread)
        {
            var (evidence, target) = EvidenceFor(member, unfilled, unread.Count);
            Add(new(owner, member.Name, evidence) { Unfilled = target?.Names[0], IsArgument = target?.IsParameter == true }, member);
        }

        return unfilled;
    }

    private static Target TargetOf(JsonPropertyInfo property, JsonTypeInfo owner) => new([property.Name], property.PropertyType)
    {
        IsOptional = property.IsSetNullable || (property.AssociatedParameter is { IsMemberInitializer: false } parameter
            ? parameter.HasDefaultValue
            : !property.IsRequired && HasInitializer(property.AttributeProvider as MemberInfo, owner)),
        ReplacesNull = property.AssociatedParameter is { IsMemberInitializer: false } associated
            ? associated is { IsNullable: true, HasDefaultValue: true, DefaultValue: not null }
            : property is { IsGetNullable: true, IsSetNullable: true } && HasInitializer(property.AttributeProvider as MemberInfo, owner),
        IsSettable = property is not { Set: null, AssociatedParameter: null } && !IsIgnoredForReading(property),
        IsIgnored = property.Get is null,
        HasConverter = property.CustomConverter is not null,
        Getter = property.ShouldSerialize is null ? (property.AttributeProvider as PropertyInfo)?.GetMethod : null,
    };

    private static bool HasInitializer(MemberInfo? member, JsonTypeInfo owner) =>
        BackingFields.IsAssignedBy(member, owner.ConstructorAttributeProvider as ConstructorInfo)
        || BackingFields.IsInitialized(member, owner.Type.BaseType);

    // A property with [JsonIgnore] has neither accessor, but it can still belong to a constructor parameter.
    private static bool IsIgnoredForReading(JsonPropertyInfo property) => property is { Get: null, Set: null }
        && (property.AttributeProvider as MemberInfo)?.IsDefined(typeof(JsonIgnoreAttribute)) == true;

    /// <summary>Returns true if the first getter's IL only calls the second getter, as in <c>OldName =&gt; NewName</c>.</summary>
    private static bool Forwards(Target from, Target to) => to.Getter is not null
        && ILInstruction.Decode(from.Getter) is [_, { Member: { } called }, _] && called.HasSameMetadataDefinitionAs(to.Getter);

    private static Target[] TargetsOf(JsonTypeInfo contract) =>
        [.. contract.Properties.Select(property => TargetOf(property, contract)).OrderBy(static target => target.IsIgnored)];

    private static bool HasExactly(JsonElement value, Target[] targets)
    {
        var (count, members) = (0, value.EnumerateObject());
        for (; count < targets.Length && !targets[count].IsIgnored; count++)
        {
            // Members are usually in the order of their declaration, so that no search is needed.
            var name = targets[count].Utf8Name;
            if (!members.MoveNext() || !(members.Current.NameEquals(name) || value.TryGetProperty(name, out _))) return false;
        }

        return !members.MoveNext();
    }

    // The elements of a collection share `contract`, which is looked up only once.
    private void Visit(JsonElement value, Type type, ref JsonTypeInfo? contract)
    {
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return;
        try
        {
            Visit(value, contract ??= contractOf(type));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A name or type that can't be inspected is no evidence of a rename. Deserialization decides whether it is valid.
        }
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
                contract = contractOf(derived);
            }
        }

        JsonTypeInfo? element = null;
        switch (contract.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                foreach (var item in value.EnumerateArray()) Visit(item, contract.ElementType!, ref element);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object) when value.TryGetProperty("$values", out var items):
                Visit(items, contract.Type);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                foreach (var entry in value.EnumerateObject()) Visit(entry.Value, contract.ElementType!, ref element);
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
            if (target is { IsSettable: true, IsIgnored: false, HasConverter: false, IsScalar: false })
                Visit(value.GetProperty(target.Utf8Name), target.Type);
        }
    }

    private void VisitChangedObject(JsonElement value, JsonTypeInfo contract, Target[] targets, string? discriminator)
    {
        var owner = TypeNames.Of(contract.Type);
        var members = value.EnumerateObject().Where(member => member.Name is not ("$id" or "$ref") and var name && name != discriminator);
        var unfilled = VisitMembers(members, owner, targets, contract.Properties.Any(static property => property.IsExtensionData));
        if (unfilled.Count == 0 || options.DefaultIgnoreCondition != JsonIgnoreCondition.Never) return;

        // A computed property loses nothing, unless it is the old name of a member and forwards to the new one.
        foreach (var getter in targets.Where(static target => !target.IsSettable))
        {
            if (unfilled.Find(target => Forwards(getter, target)) is not { } renamed) continue;
            foreach (var member in members.Where(member => member.NameEquals(getter.Names[0])))
                Add(new(owner, member.Name, RenameEvidence.Strong) { Unfilled = renamed.Names[0] }, member);
        }
    }

    // Returns the evidence, and the target that is most likely to be the member's new name.
    private (RenameEvidence, Target?) EvidenceFor(JsonProperty member, List<Target> unfilled, int unreadCount)
    {
        var (value, required) = (member.Value, unfilled.FindAll(static target => !target.IsOptional));
        if (required.Find(target => CanHold(target, value)) is { } fitting) return (RenameEvidence.Strong, fitting);
        if (required.Count == 0 && IsSignal && member.Name is "by" or "comment") return (RenameEvidence.None, null);
        var fallback = value.ValueKind == JsonValueKind.Null ? null : required.FirstOrDefault();
        return (unfilled.Find(target => CanHold(target, value)) ?? fallback) is { } candidate
            ? (unreadCount <= unfilled.Count ? RenameEvidence.Weak : RenameEvidence.Possible, candidate)
            : (RenameEvidence.None, null);
    }

    private bool CanHold(Target target, JsonElement value)
    {
        // A null is lost only if the target would get another value.
        if (value.ValueKind == JsonValueKind.Null) return target.ReplacesNull;
        if (target.HasConverter) return true;
        var type = Nullable.GetUnderlyingType(target.Type) ?? target.Type;
        return (contractOf(target.Type).Kind, Type.GetTypeCode(type)) switch
        {
            (JsonTypeInfoKind.Enumerable, _) => value.ValueKind == JsonValueKind.Array,
            (not JsonTypeInfoKind.None, _) => value.ValueKind == JsonValueKind.Object,
            (_, TypeCode.Object) => true,
            (_, TypeCode.Boolean) => value.ValueKind is JsonValueKind.True or JsonValueKind.False,
            (_, TypeCode.String or TypeCode.Char or TypeCode.DateTime) => value.ValueKind == JsonValueKind.String,
            _ => value.ValueKind == JsonValueKind.Number || (value.ValueKind == JsonValueKind.String
                && (type.IsEnum || double.TryParse(value.GetString(), NumberStyles.Float, CultureInfo.InvariantCulture, out _))),
        };
    }

    private void Add(UnreadMember member, JsonProperty stored)
    {
        if (member.Evidence > RenameEvidence.None) (_renamed ??= []).Add((member, stored));
        else if (stored.Value.ValueKind == JsonValueKind.Null) return;
        var count = Counts.GetValueOrDefault(member.Evidence);
        if (count < CountMax && Found.Add(member)) Counts[member.Evidence] = count + 1;
    }

    /// <summary>A property or parameter that can receive a stored member under one of its names.</summary>
    internal sealed record Target(string[] Names, Type Type)
    {
        public byte[] Utf8Name { get; } = Encoding.UTF8.GetBytes(Names[0]);

        public bool IsScalar { get; } = Type.GetTypeCode(Type) != TypeCode.Object;

        /// <summary>Gets whether the target is nullable, or has a default value.</summary>
        public bool IsOptional { get; init; }

        /// <summary>Gets whether the target is nullable, but has another default value than null.</summary>
        public bool ReplacesNull { get; init; }

        public bool IsParameter { get; init; }

        /// <summary>Gets whether the target is never written, so that nobody expects it to get a value.</summary>
        public bool IsIgnored { get; init; }

        public bool IsSettable { get; init; } = true;

        public bool HasConverter { get; init; }

        /// <summary>Gets the getter of a property that is always serialized, or null.</summary>
        public MethodInfo? Getter { get; init; }
    }
}
