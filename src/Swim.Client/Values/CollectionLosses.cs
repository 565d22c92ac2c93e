using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>Finds the data that a collection has besides its elements, which are all that System.Text.Json writes.</summary>
internal static class CollectionLosses
{
    public const string Advice = "Put the collection and that member into a record, or mark the member with [JsonIgnore].";

    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
    private const string LostOrder = "OrderedDictionary would lose its order. Use a list of pairs.";
    private const string LostValues = "would lose its values. Use a dictionary or a string.";

    // Properties that describe the elements, or how they are stored.
    private static readonly string[] Bookkeeping = ["Count", "Length", "Capacity", "IsReadOnly", "Comparer", "SyncRoot"];

    private static readonly ConditionalWeakTable<Type, string[]> InterfaceNames = [];

    /// <summary>
    /// Returns a function that explains what a value of the contract's type would lose, or null if no value can lose anything. A member
    /// that is declared as an interface such as <c>IReadOnlyList&lt;T&gt;</c> promises only its elements, whatever class implements it.
    /// </summary>
    public static Func<object, string?>? CheckFor(JsonTypeInfo contract)
    {
        var (declared, ofDeclared) = (contract.Type, CheckFor(contract.Type, contract));
        if (declared.IsInterface || declared.IsSealed) return ofDeclared;
        var byClass = new ConcurrentDictionary<Type, Func<object, string?>?>();
        return value => (value.GetType() == declared ? ofDeclared : byClass.GetOrAdd(value.GetType(), CheckFor, contract))?.Invoke(value);
    }

    /// <summary>Returns true for an iterator or a query, whose enumeration runs code and may be possible only once.</summary>
    public static bool IsLazy(Type type) =>
        type.IsAssignableTo(typeof(IEnumerable)) && type != typeof(string) && !type.IsAssignableTo(typeof(ICollection))
        && !Implements(type, typeof(ICollection<>)) && !Implements(type, typeof(IReadOnlyCollection<>));

    public static bool IsUnordered(object value) => value.GetType() is var type
        && (Implements(type, typeof(ISet<>)) || Implements(type, typeof(IReadOnlySet<>)) || Implements(type, typeof(IDictionary<,>))
            || type.Name == typeof(ConcurrentBag<>).Name);

    public static bool IsSetOrDictionary(Type type) =>
        Implements(type, typeof(ISet<>)) || Implements(type, typeof(IReadOnlySet<>)) || Implements(type, typeof(IImmutableSet<>))
        || Implements(type, typeof(IDictionary<,>)) || Implements(type, typeof(IReadOnlyDictionary<,>))
        || Implements(type, typeof(IDictionary));

    /// <summary>
    /// Returns true for a non-public field that may hold more than the elements. If a base class from .NET stores those, that is every
    /// field of the application's. Otherwise, it is a number or string from which a public property is computed.
    /// </summary>
    public static bool MayBeExtra(FieldInfo field, Type type)
    {
        if (field.IsPublic || DataFields.IsFramework(field.DeclaringType!) || IsLazy(type)) return false;
        var inherited = type.BaseType!;
        while (!DataFields.IsFramework(inherited)) inherited = inherited.BaseType!;
        return inherited.IsAssignableTo(typeof(IEnumerable)) || (Type.GetTypeCode(field.FieldType) != TypeCode.Object
            && type.GetProperties(Public).Any(property => !Bookkeeping.Contains(property.Name) && property.GetIndexParameters() is []
                && Type.GetTypeCode(property.PropertyType) != TypeCode.Object
                && BackingFields.ReadBy(property, type).Any(field.HasSameMetadataDefinitionAs)));
    }

    private static bool Implements(Type type, Type definition) => InterfaceNames
        .GetValue(type, static key => [.. key.GetInterfaces().Append(key).Select(static implemented => implemented.Name)])
        .Contains(definition.Name);

    private static Func<object, string?>? CheckFor(Type type, JsonTypeInfo contract)
    {
        // The public fields of an iterator are its parameters.
        if (type.IsArray || type.IsDefined(typeof(CompilerGeneratedAttribute))) return null;
        if (Implements(type, typeof(IGrouping<,>)))
            return static _ => "IGrouping.Key would be lost, because only the elements are written. Use a dictionary.";
        for (var level = type; level is not null; level = level.BaseType)
        {
            if (level == typeof(OrderedDictionary) || level.Name == typeof(OrderedDictionary<,>).Name)
                return static value => value is ICollection { Count: < 2 } ? null : LostOrder;
            if (level == typeof(NameObjectCollectionBase) || level.FullName == "System.Xml.XmlNode")
                return value => value is ICollection { Count: 0 } ? null : $"{type.Name} {LostValues}";
        }

        if (DataFields.IsFramework(type) || ExtraMembersOf(type, contract) is not { Count: > 0 } members) return null;
        return value => FindChanged(members, value, contract) is { } lost
            ? $"{TypeNames.Of(type)}.{lost.Name} would be lost, because only the elements of a collection are written. {Advice}"
            : null;
    }

    private static List<MemberInfo> ExtraMembersOf(Type type, JsonTypeInfo contract)
    {
        var elements = contract.Kind == JsonTypeInfoKind.Dictionary
            ? typeof(KeyValuePair<,>).MakeGenericType(contract.KeyType!, contract.ElementType!)
            : contract.ElementType!;
        var view = typeof(IEnumerable<>).MakeGenericType(elements);
        var properties = (type.IsInterface ? type.GetInterfaces() : []).Append(type).SelectMany(static level => level.GetProperties(Public))
            .Where(property => property.CanRead && property.GetIndexParameters() is [] && !property.PropertyType.IsAssignableTo(view)
                && (type.IsInterface || property.CanWrite || BackingFields.Of(property) is not null));
        return
        [
            .. properties.Concat<MemberInfo>(type.GetFields(Public)).Where(static member => !DataFields.IsFramework(member.DeclaringType!)
                && member.DeclaringType!.Namespace?.StartsWith("Google.Protobuf", StringComparison.Ordinal) != true
                && !Bookkeeping.Contains(member.Name) && !DataFields.IsIgnored(member)),
        ];
    }

    // A member keeps its value if a new collection has the same one.
    private static MemberInfo? FindChanged(List<MemberInfo> members, object value, JsonTypeInfo contract)
    {
        var created = value.GetType() == contract.Type ? contract.CreateObject?.Invoke() : null;
        return members.Find(member => created is null || !Equals(ValueOf(member, value), ValueOf(member, created)));

        static object? ValueOf(MemberInfo member, object owner) =>
            member is FieldInfo field ? field.GetValue(owner) : ((PropertyInfo)member).GetValue(owner);
    }
}
