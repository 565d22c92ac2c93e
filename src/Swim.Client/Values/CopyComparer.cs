using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Compares an object with the copy that a JSON round trip has made of it. It reads fields instead of properties, so it runs none of the
/// object's code. It skips any part that it can't pair with its copy, because the serializer checks each object again when it gets there.
/// </summary>
/// <param name="plain">The application's options.</param>
/// <param name="fieldsOf">Returns the fields to compare.</param>
/// <param name="verified">Receives the objects that were compared, so that nested objects aren't copied a second time.</param>
internal sealed class CopyComparer(JsonSerializerOptions plain, Func<Type, DataFields> fieldsOf, HashSet<object> verified)
{
    private readonly Dictionary<object, object> _originalsByCopy = new(ReferenceEqualityComparer.Instance);

    // If the application's options cut cycles, a second reference to one of these objects may become null.
    private readonly HashSet<object>? _ancestors =
        plain.ReferenceHandler == ReferenceHandler.IgnoreCycles ? new(ReferenceEqualityComparer.Instance) : null;

    // The explanation from the innermost object that differs.
    private string? _loss;

    /// <summary>Returns true for a subclass that EF Core generates for lazy loading or change tracking. It adds no data.</summary>
    public static bool IsProxy(Type type) => type.Namespace == "Castle.Proxies";

    /// <summary>Returns an explanation if the value's class would be replaced by its base class.</summary>
    public static string? FindDerivedLoss(object value, Type declared)
    {
        var actual = value.GetType();
        if (actual == declared || (IsProxy(actual) && actual.BaseType == declared)) return null;
        var (derived, written) = (TypeNames.Of(actual), TypeNames.Of(declared));
        return $"{derived} would lose its own data and behavior, because it is declared as {written}. " + (declared.IsAbstract
            ? UnreadableTypes.Advice(declared)
            : $"Mark {written} with [JsonDerivedType(typeof({derived}), \"name\")], or declare the value as {derived}.");
    }

    /// <summary>Returns an explanation of the first member that differs, or null.</summary>
    public string? FindLoss(object original, object copy) => HaveEqualFields(original, copy) ? null : _loss;

    private static bool OverridesEquals(Type type) =>
        type.GetMethod(nameof(Equals), BindingFlags.Public | BindingFlags.Instance, [typeof(object)])?.DeclaringType != typeof(object);

    private bool HaveEqualFields(object original, object copy)
    {
        var fields = fieldsOf(copy.GetType());
        if (!fields.Type.IsValueType)
        {
            if (_originalsByCopy.TryGetValue(copy, out var known) && known == original) return true;
            _originalsByCopy[copy] = original;
            _ancestors?.Add(original);
            if (fields.MayChange) verified.Add(original);
        }

        foreach (var data in fields.All)
        {
            if (AreEqual(data.Field.GetValue(original), data.Field.GetValue(copy))) continue;
            _loss ??= data.DescribeLoss();
            return false;
        }

        return true;
    }

    private bool AreEqual(object? original, object? copy)
    {
        if (ReferenceEquals(original, copy) || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return true;
        if (original is null) return false;
        var type = original.GetType();
        if (copy is null) return _ancestors?.Contains(original) == true;
        // A value that is declared as `object` is read as its JSON.
        if (copy is JsonElement or System.Text.Json.Nodes.JsonNode && type != copy.GetType()) return true;
        if ((type.IsValueType || type == typeof(string)) && DataFields.IsFramework(type) && original.Equals(copy)) return true;
        if (type == typeof(object) || CollectionLosses.IsLazy(type)) return true;
        if (IsObject(type)) return AreEqualObjects(original, copy);
        return plain.GetTypeInfo(type).Kind != JsonTypeInfoKind.None && original is IEnumerable items
            ? copy is IEnumerable copied && HaveEqualItems(items, copied)
            : original.Equals(copy) || JsonElement.DeepEquals(JsonOf(original), JsonOf(copy));
    }

    private bool AreEqualObjects(object original, object copy)
    {
        var type = copy.GetType();
        if ((_loss = FindDerivedLoss(original, type)) is not null) return false;
        // The fields of a class such as Regex or Random are not the application's data.
        if (DataFields.IsFramework(type) && !type.IsValueType && copy is not ITuple) return !OverridesEquals(type) || original.Equals(copy);
        return HaveEqualFields(original, copy);
    }

    private bool IsObject(Type type) => plain.GetTypeInfo(type).Kind == JsonTypeInfoKind.Object;

    private JsonElement JsonOf(object value) => JsonSerializer.SerializeToElement(value, plain.GetTypeInfo(value.GetType()));

    private bool HaveEqualItems(IEnumerable original, IEnumerable copy)
    {
        _ancestors?.Add(original);
        if (original is IDictionary entries && copy is IDictionary copied)
        {
            return entries.Count == copied.Count
                && entries.Keys.Cast<object>().All(key => !copied.Contains(key) || AreEqual(entries[key], copied[key]));
        }

        var (items, copies) = (original.Cast<object?>().ToList(), copy.Cast<object?>().ToList());
        return items.Count == copies.Count && (CollectionLosses.IsUnordered(original) || CollectionLosses.IsUnordered(copy)
            || items.Zip(copies).All(pair => AreEqual(pair.First, pair.Second)));
    }
}
