using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Adds callbacks to System.Text.Json's contracts that observe serialization without changing its output. They warn about data that is
/// omitted, and they feed <c>SerializationTracker</c> and <c>WrittenObjectCollector</c>.
/// </summary>
/// <param name="warn">Called with a message about data that is omitted.</param>
internal sealed class WriteRules(Action<string> warn)
{
    private readonly ConcurrentDictionary<(Type Declared, Type Value), bool> _seen = new();

    public void Apply(JsonTypeInfo contract)
    {
        var (type, isObject) = (contract.Type, contract.Kind == JsonTypeInfoKind.Object);
        if (contract.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(type) is not null) return;
        var isList = contract.Kind == JsonTypeInfoKind.Enumerable;
        contract.OnSerializing += value => SerializationTracker.Enter(isLazy: isList && value is not ICollection);
        contract.OnSerialized += static _ => SerializationTracker.Leave();
        if (isObject) contract.OnSerializing += value => WrittenObjectCollector.Record(value, contract);
        if (isObject && !type.IsSealed) contract.OnSerializing += value => WarnOfDerived(type, value.GetType());
        if ((isObject ? IgnoredAttributeIn(contract) : FindCollectionLoss(type)) is { } loss) contract.OnSerializing += _ => warn(loss);
    }

    private static string? IgnoredAttributeIn(JsonTypeInfo contract) => contract.Properties
        .Where(static property => property.Get is not null).Select(static property => property.AttributeProvider).OfType<MemberInfo>()
        .Where(static member => LostDataDetector.HasAttribute(member, "Newtonsoft.Json.JsonIgnoreAttribute"))
        .Select(member => $"{contract.Type.Name}.{member.Name} is stored although it has [JsonIgnore] from Newtonsoft.Json. "
            + "Use the attribute from System.Text.Json.")
        .FirstOrDefault();

    private static string? FindCollectionLoss(Type collection)
    {
        var isOrdered = collection == typeof(OrderedDictionary)
            || (collection.IsGenericType && collection.GetGenericTypeDefinition() == typeof(OrderedDictionary<,>));
        if (isOrdered) return "An OrderedDictionary loses its order, since nodes sort names. Use a list of pairs.";
        if (collection.GetInterfaces().Append(collection).Any(static type => type.Name == typeof(IGrouping<,>).Name))
            return "The Key of a grouping is left out, since only its elements are written. Use a dictionary.";
        var customProperty = collection.GetProperties()
            .FirstOrDefault(static property => property.CanWrite && property.GetIndexParameters() is []
            && property.DeclaringType!.Namespace?.Split('.')[0] is not ("System" or "Microsoft" or "Google"));
        return customProperty is null ? null
            : $"{collection.Name}.{customProperty.Name} is left out, since only the elements of a collection are written. Put both into a record.";
    }

    private void WarnOfDerived(Type declared, Type value)
    {
        if (declared == value || !_seen.TryAdd((declared, value), true)) return;
        warn($"A {value.Name} is written as a {declared.Name}, and what it adds is left out. "
            + $"Mark {declared.Name} with [JsonDerivedType] for it, or declare the value as a {value.Name}.");
    }
}
