using System.Numerics;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Analyzes the members of a type that System.Text.Json writes but doesn't read, such as get-only properties. Each is either restorable
/// through a private setter or a backing field, computed from other members, or lost. <c>ReadRules</c> restores the first kind, and
/// <c>LostDataDetector</c> rejects the last.
/// </summary>
internal sealed class ReadOnlyMembers
{
    private readonly JsonTypeInfo _type;

    /// <summary>The fields whose values survive a round trip, through an ordinary property or a restored one.</summary>
    private readonly List<FieldInfo> _preservedFields;

    /// <summary>Analyzes a type's contract, which must come from the application's own options.</summary>
    public ReadOnlyMembers(JsonTypeInfo type)
    {
        _type = type;
        var unread = type.Properties.Where(IsUnread).ToList();
        _preservedFields = unread.Count == 0 ? [] : [.. type.Properties.Except(unread).Select(FieldOf).OfType<FieldInfo>()];
        unread.ForEach(MakeRestorable);
    }

    /// <summary>Gets the private setter or backing field that can receive each restorable member, by the member's JSON name.</summary>
    public Dictionary<string, MemberInfo> RestoreTargets { get; } = new(StringComparer.Ordinal);

    private static MemberInfo? MemberOf(JsonPropertyInfo property) => property.AttributeProvider as MemberInfo;

    private static FieldInfo? FieldOf(JsonPropertyInfo property) => BackingFields.Of(MemberOf(property));

    // .NET's own types are never restored, because their fields have invariants that only their own code knows.
    private static bool IsFrameworkType(Type type) => type != typeof(Complex) && DataFields.IsFramework(type);

    private bool IsReadable(Type type) => UnreadableTypes.FindIn(type, _type.Options, withDerived: false) is null;

    private bool IsUnread(JsonPropertyInfo property)
    {
        if (property is not { Set: null, AssociatedParameter: null } || MemberOf(property) is not { } member) return false;
        // Stored values can contain a member with Newtonsoft.Json's [JsonIgnore], although it is no longer written.
        if (property.Get is null && (!NewtonsoftIgnore.IsOn(member) || member.IsDefined(typeof(JsonIgnoreAttribute)))) return false;
        if (member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.WhenReading }) return false;
        var isLeftOut = member is FieldInfo ? _type.Options.IgnoreReadOnlyFields : _type.Options.IgnoreReadOnlyProperties;
        return !isLeftOut || _type.Options.GetTypeInfo(property.PropertyType).ElementType is not null;
    }

    // Does nothing if the property is computed, or has no usable setter or field.
    private void MakeRestorable(JsonPropertyInfo property)
    {
        var (member, field) = (MemberOf(property)!, FieldOf(property));
        var setter = (member as PropertyInfo)?.SetMethod;
        if (setter is null && (field is null || IsPreserved(field))) return;
        var isRecomputed = setter is null && BackingFields.IsRecomputed(field!, _type.ConstructorAttributeProvider as ConstructorInfo);
        if (!isRecomputed)
        {
            if (IsFrameworkType(member.DeclaringType!)) return;
            if (property.CustomConverter is null && !IsReadable(property.PropertyType)) return;
            RestoreTargets[property.Name] = (MemberInfo?)setter ?? field!;
        }

        _preservedFields.AddRange(field is null ? BackingFields.ReadBy(member, _type.Type) : [field]);
    }

    private bool IsPreserved(FieldInfo field) => _preservedFields.Exists(field.HasSameMetadataDefinitionAs);
}
