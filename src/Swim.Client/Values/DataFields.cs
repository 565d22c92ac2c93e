using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>Describes a field that holds a part of an object's data.</summary>
/// <param name="Field">The field.</param>
/// <param name="Owner">The type of the object.</param>
/// <param name="Name">The name of the property that exposes the field, or otherwise the field's name in the source code.</param>
/// <param name="IsWritten">Whether a serialized member reads the field.</param>
internal sealed record DataField(FieldInfo Field, Type Owner, string Name, bool IsWritten)
{
    /// <summary>Gets whether a serialized member returns the field's value, as opposed to computing something from it.</summary>
    public bool IsExposed { get; init; }

    public bool HasDefault(object owner) => Field.GetValue(owner) is not { } value || value.GetType() == typeof(object)
        || (Field.FieldType.IsValueType && Nullable.GetUnderlyingType(Field.FieldType) is null
            && RuntimeHelpers.Equals(value, RuntimeHelpers.GetUninitializedObject(Field.FieldType)));

    public string DescribeLoss() => $"{TypeNames.Of(Owner)}.{Name} would lose its value in JSON. " + (
        DataFields.IsFramework(Owner) ? UnreadableTypes.FrameworkAdvice
        : Owner.IsAssignableTo(typeof(IEnumerable)) ? CollectionLosses.Advice
        : "Give it a setter or a constructor parameter that keeps the value, and mark it with [JsonInclude] if it isn't public. "
            + "If it isn't data, mark it with [JsonIgnore].");
}

/// <summary>
/// Finds the fields that hold the data of an object type, as opposed to caches, services and ignored members. It also decides whether the
/// type's declaration alone shows that they all survive a round trip. For a collection class, it finds the data besides the elements.
/// </summary>
internal sealed class DataFields
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private readonly JsonTypeInfo _contract;
    private readonly Dictionary<string, MemberInfo> _restored;

    // The fields that round-trip, except that an initializer would replace a null or zero.
    private readonly List<DataField> _initialized = [];

    // The get-only sets and dictionaries, which keep a custom comparer only if the constructor creates them with it.
    private readonly List<FieldInfo> _refilled = [];
    private readonly bool _alwaysNeedsCopy;

    /// <summary>Analyzes a type's contract, which must come from the application's own options.</summary>
    public DataFields(JsonTypeInfo contract)
    {
        _contract = contract;
        var written = contract.Properties.Where(static property => property.Get is not null).ToList();
        _restored = written.Exists(static property => property is { Set: null, AssociatedParameter: null })
            ? new ReadOnlyMembers(contract).RestoreTargets
            : [];
        NotReadBack = [.. written.Where(property => !IsReadBack(property)).Select(static property => property.Name)];
        var backed = written.ConvertAll(static property => (Property: property, Field: BackingFields.Of(MemberOf(property))));
        foreach (var field in Levels.SelectMany(static level => level.GetFields(Declared)))
        {
            if (IsCollection && !CollectionLosses.MayBeExtra(field, Type)) continue;
            var exposing = backed.Where(pair => IsSame(pair.Field, field)).Select(static pair => pair.Property)
                .OrderByDescending(IsReadBack).FirstOrDefault();
            if (exposing is not null && IsReadBack(exposing) && exposing.CustomConverter is not null) continue;
            if (exposing is not null && IsCopiedDirectly(exposing, field))
            {
                All.Add(new(field, Type, MemberOf(exposing)!.Name, IsWritten: true));
                if (MayGetInitialValue(exposing, field)) _initialized.Add(All[^1]);
                if (_restored.ContainsKey(exposing.Name) && ComparerLosses.AppliesTo(field.FieldType)) _refilled.Add(field);
            }
            else if (FindData(field, MemberOf(exposing), written) is { } data)
            {
                All.Add(data);
                _alwaysNeedsCopy = true;
            }
        }

        // Comparing scalars first tells two elements of a set apart without following their references.
        All = [.. All.OrderBy(static data => Type.GetTypeCode(data.Field.FieldType) == TypeCode.Object)];
        _alwaysNeedsCopy |= Caches.Count > 0 || (All.Count > 0 && (contract.OnDeserializing ?? contract.OnDeserialized) is not null);
        CanBeCreated = MayChange && !Type.IsAbstract && UnreadableTypes.CanBeCreated(contract);
    }

    public Type Type => _contract.Type;

    public List<DataField> All { get; } = [];

    /// <summary>Gets the caches, each with a property that fills it. A real cache gives that property the same value in a copy.</summary>
    public List<(DataField Cache, PropertyInfo Property)> Caches { get; } = [];

    public bool IsCollection => _contract.Kind != JsonTypeInfoKind.Object;

    /// <summary>Gets the JSON names of the members that are written, but ignored by deserialization.</summary>
    public HashSet<string> NotReadBack { get; }

    /// <summary>Gets whether any value of the type might change in a round trip.</summary>
    public bool MayChange => _alwaysNeedsCopy || _initialized.Count > 0 || _refilled.Count > 0;

    public bool CanBeCreated { get; }

    private IEnumerable<Type> Levels
    {
        get
        {
            for (var level = Type; level is not null && level != typeof(object); level = level.BaseType)
            {
                if (!CopyComparer.IsProxy(level)) yield return level;
            }
        }
    }

    private List<PropertyInfo> Properties => field ??= [.. Levels.SelectMany(static level => level.GetProperties(Declared))];

    public static bool IsFramework(Type type) => type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    public static bool IsLazyValue(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>);

    /// <summary>Returns true if the application has marked the member as something that needn't be stored.</summary>
    public static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
            is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenReading or JsonIgnoreCondition.WhenWriting
        || NewtonsoftIgnore.IsOn(member)
        || LostDataDetector.HasAttribute(member, "System.NonSerializedAttribute", "System.Runtime.Serialization.IgnoreDataMemberAttribute");

    /// <summary>Returns true if only a copy can show whether this value round-trips.</summary>
    public bool NeedsCopy(object value)
    {
        if (_alwaysNeedsCopy) return true;
        foreach (var data in _initialized)
        {
            if (data.HasDefault(value)) return true;
        }

        foreach (var collection in _refilled)
        {
            if (ComparerLosses.HasCustomComparer(collection.GetValue(value))) return true;
        }

        return false;
    }

    private static MemberInfo? MemberOf(JsonPropertyInfo? property) => property?.AttributeProvider as MemberInfo;

    private static bool IsSame(FieldInfo? left, FieldInfo right) => left?.HasSameMetadataDefinitionAs(right) == true;

    // Event handlers, locks, loggers and other services belong to the process, so nobody expects them to travel.
    private static bool IsService(Type type) =>
        type.IsAssignableTo(typeof(Delegate)) || type.IsPointer || type == typeof(TimeProvider)
        || type == typeof(Lock) || (IsFramework(type) && !type.IsAssignableTo(typeof(IEnumerable)) && !type.IsAssignableTo(typeof(Stream))
            && (type.IsInterface || type.IsAssignableTo(typeof(IDisposable))));

    private bool IsPopulated(JsonPropertyInfo property) => JsonObjectCreationHandling.Populate
        == (property.ObjectCreationHandling ?? _contract.PreferredPropertyObjectCreationHandling
            ?? _contract.Options.PreferredObjectCreationHandling);

    private bool IsReadBack(JsonPropertyInfo property) => property is not { Set: null, AssociatedParameter: null }
        || _restored.ContainsKey(property.Name) || IsPopulated(property) || property.IsExtensionData;

    // Returns true if deserialization puts the member's value into the field without running any code that could change it.
    private bool IsCopiedDirectly(JsonPropertyInfo property, FieldInfo field)
    {
        if (!IsReadBack(property) || IsPopulated(property) || property.PropertyType != field.FieldType) return false;
        if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
            return BackingFields.IsAssignedFrom(field, _contract.ConstructorAttributeProvider as ConstructorInfo, parameter.Position);
        return (MemberOf(property) as PropertyInfo)?.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) != false;
    }

    // A default value may be omitted from the JSON, and a restored member that isn't nullable ignores null.
    private bool MayGetInitialValue(JsonPropertyInfo property, FieldInfo field)
    {
        var mayBeSkipped = property.ShouldSerialize is not null || _contract.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never
            || (_restored.ContainsKey(property.Name) && !property.IsGetNullable && !field.FieldType.IsValueType);
        return mayBeSkipped && (property.AssociatedParameter is { IsMemberInitializer: false } parameter
            ? parameter is { HasDefaultValue: true, DefaultValue: not null }
            : BackingFields.IsInitialized(MemberOf(property), Type));
    }

    // Returns null if the field isn't data.
    private DataField? FindData(FieldInfo field, MemberInfo? serialized, List<JsonPropertyInfo> written)
    {
        var isLeftOut = serialized is null
            ? Properties.Exists(property => IsLeftOut(property) && BackingFields.Returns(property, field))
            : serialized.IsDefined(typeof(JsonIgnoreAttribute)) && IsIgnored(serialized);
        if (isLeftOut || IsIgnored(field) || IsService(field.FieldType)) return null;
        var exposing = serialized ?? Properties.Find(property => IsSame(BackingFields.Of(property), field));
        if (IsLazyValue(field.FieldType) || (exposing is null && BackingFields.IsCache(field, Type)))
        {
            if (serialized is null && !IsFramework(field.DeclaringType!)) AddCache(field, written);
            return null;
        }

        var isWritten = serialized is not null || written.Exists(property => Reads(MemberOf(property)));
        // The application can't mark a field of .NET's, such as the parsed URI of a `DataContent`, so an ignored reader has to do.
        if (!isWritten && IsFramework(field.DeclaringType!) && Properties.Exists(property => IsLeftOut(property) && Reads(property)))
            return null;
        var name = exposing?.Name ?? field.Name.TrimStart('<').Split('>')[0];
        return new(field, Type, name, isWritten) { IsExposed = serialized is not null };

        bool Reads(MemberInfo? member) => BackingFields.ReadBy(member, Type).Any(read => IsSame(read, field));
    }

    // A `Lazy<T>` that nothing serializes is never evaluated, because it often creates a service.
    private void AddCache(FieldInfo field, List<JsonPropertyInfo> written)
    {
        foreach (var property in BackingFields.GettersOf(field, Properties, Type).Where(property => !IsLeftOut(property)))
        {
            var isWritten = written.Exists(candidate => MemberOf(candidate)?.Name == property.Name);
            if (!IsService(property.PropertyType) && (isWritten || !IsLazyValue(field.FieldType)))
                Caches.Add((new(field, Type, property.Name, isWritten), property));
        }
    }

    // Only the application's own contract modifier takes a public property out of the contract. Overrides are matched by name.
    private bool IsLeftOut(PropertyInfo member) => IsIgnored(member)
        || (member.GetMethod?.IsPublic == true && member.GetIndexParameters() is []
            && _contract.Properties.All(property => MemberOf(property)?.Name != member.Name || property.Get is null));
}
