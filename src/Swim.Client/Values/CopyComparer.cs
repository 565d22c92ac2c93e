using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Compares an object with the copy that a JSON round trip has made of it. It reads fields, and runs only the getters that fill a cache.
/// It skips any part that it can't pair with its copy, because the serializer checks each object again when it gets there.
/// </summary>
/// <param name="plain">The application's options.</param>
/// <param name="fieldsOf">Returns the fields to compare.</param>
/// <param name="scope">Receives what was compared, so that nested objects and comparers aren't checked a second time.</param>
internal sealed class CopyComparer(JsonSerializerOptions plain, Func<Type, DataFields> fieldsOf, WriteScope scope)
{
    // Bounds the search for the copies of set elements that look alike.
    private const int MismatchesMax = 10_000;

    private readonly Dictionary<object, object> _originalsByCopy = new(ReferenceEqualityComparer.Instance);

    // The objects that have been paired, in order, so that a wrong guess can be undone.
    private readonly List<(object Original, object Copy, DataFields Fields)> _pairs = [];

    // If the application's options cut cycles, a second reference to one of these objects may become null.
    private readonly HashSet<object>? _ancestors =
        plain.ReferenceHandler == ReferenceHandler.IgnoreCycles ? new(ReferenceEqualityComparer.Instance) : null;

    // The explanation from the innermost object that differs.
    private string? _loss;
    private int _mismatches;
    private bool _hasLazySequence;

    /// <summary>Returns true for a subclass that EF Core generates for lazy loading or change tracking. It adds no data.</summary>
    public static bool IsProxy(Type type) => type.Namespace == "Castle.Proxies";

    public static bool OverridesEquals(Type type) =>
        type.GetMethod(nameof(Equals), BindingFlags.Public | BindingFlags.Instance, [typeof(object)])?.DeclaringType != typeof(object);

    /// <summary>Returns an explanation if the value's class would be replaced by its base class.</summary>
    public static string? FindDerivedLoss(object value, Type declared)
    {
        var actual = value.GetType();
        if (actual == declared || (IsProxy(actual) && actual.BaseType == declared)) return null;
        var (derived, written) = (TypeNames.Of(actual), TypeNames.Of(declared));
        return $"{derived} would lose its own data and behavior, because it is declared as {written}. " + (
            DataFields.IsFramework(declared) ? UnreadableTypes.FrameworkAdvice
            : declared.IsAbstract ? UnreadableTypes.Advice(declared)
            : $"Mark {written} with [JsonDerivedType(typeof({derived}), \"name\")], or declare the value as {derived}.");
    }

    /// <summary>Returns an explanation of the first member that differs, or null.</summary>
    public string? FindLoss(object original, object copy)
    {
        if (!HaveEqualFields(original, copy)) return _loss;
        var pairs = _pairs.FindAll(static pair => pair.Fields.MayChange);
        scope.Verified.UnionWith(pairs.Where(static pair => !pair.Fields.Type.IsValueType).Select(static pair => pair.Original));
        // The copy of a lazy sequence is empty, so nothing that is computed from it can be compared.
        return _hasLazySequence ? null : pairs.Select(FindCacheLoss).FirstOrDefault(static loss => loss is not null);
    }

    private static List<object?> EntriesOf(IDictionary dictionary)
    {
        var entries = new List<object?>(dictionary.Count);
        foreach (DictionaryEntry entry in dictionary) entries.Add(entry);
        return entries;
    }

    // Deserialization creates a list. A query in its place comes from a constructor or setter, which has then applied it a second time.
    private static bool HasBecomeQuery(DataField data, object? copied) => data.IsExposed && copied is not null
        && data.Field.FieldType.Name == typeof(IEnumerable<>).Name && CollectionLosses.IsLazy(copied.GetType());

    private static int HashOfScalar(object? value) => value is IConvertible or Guid ? value.GetHashCode() : 0;

    private string? FindCacheLoss((object Original, object Copy, DataFields Fields) pair)
    {
        foreach (var (cache, property) in pair.Fields.Caches)
        {
            if (!cache.IsWritten && cache.HasDefault(pair.Original)) continue;
            try
            {
                if (!AreEqual(property.GetValue(pair.Original), property.GetValue(pair.Copy))) return cache.DescribeLoss();
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                // The getter may need a service that the copy lacks. It then throws for the receiver too, instead of giving a wrong value.
            }
        }

        return null;
    }

    private bool HaveEqualFields(object original, object copy)
    {
        var fields = fieldsOf(copy.GetType());
        if (!fields.Type.IsValueType)
        {
            if (_originalsByCopy.TryGetValue(copy, out var known) && known == original) return true;
            _originalsByCopy[copy] = original;
            _ancestors?.Add(original);
        }

        _pairs.Add((original, copy, fields));
        if (fields.IsCollection && !HaveEqualItems((IEnumerable)original, (IEnumerable)copy)) return false;
        foreach (var data in fields.All)
        {
            var copied = data.Field.GetValue(copy);
            if (HasBecomeQuery(data, copied))
            {
                _loss = $"{TypeNames.Of(data.Owner)}.{data.Name} would apply its query again when it is read. Keep the sequence as it is "
                    + "passed, or call ToList().";
                return false;
            }

            if (AreEqual(data.Field.GetValue(original), copied)) continue;
            _loss ??= data.DescribeLoss();
            return false;
        }

        return true;
    }

    private bool AreEqual(object? original, object? copy)
    {
        // A lost comparer is reported when its collection is written, because the declared type is known only then.
        if (original is IEnumerable and not string && ComparerLosses.FindRestored(original, copy) is { } kept)
            scope.KeepsComparer.Add(kept);
        if (ReferenceEquals(original, copy) || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return true;
        if (original is null) return false;
        var type = original.GetType();
        if (copy is null) return _ancestors?.Contains(original) == true;
        // A value that is declared as `object` is read as its JSON.
        if (copy is JsonElement or System.Text.Json.Nodes.JsonNode && type != copy.GetType()) return true;
        if ((type.IsValueType || type == typeof(string)) && DataFields.IsFramework(type) && original.Equals(copy)) return true;
        if (original is DictionaryEntry entry && copy is DictionaryEntry copiedEntry)
            return AreEqualKeys(entry.Key, copiedEntry.Key) && AreEqual(entry.Value, copiedEntry.Value);
        if (type == typeof(object)) return true;
        if (CollectionLosses.IsLazy(type)) return _hasLazySequence = true;
        if (IsObject(type)) return AreEqualObjects(original, copy);
        if (plain.GetTypeInfo(type).Kind == JsonTypeInfoKind.None || original is not IEnumerable items)
            return original.Equals(copy) || JsonElement.DeepEquals(JsonOf(original), JsonOf(copy));
        return type == copy.GetType() && !type.IsArray && !DataFields.IsFramework(type)
            ? HaveEqualFields(original, copy)
            : copy is IEnumerable copied && HaveEqualItems(items, copied);
    }

    private bool AreEqualKeys(object original, object copy) =>
        AreEqual(original, copy) || (original is string name && copy.Equals(plain.DictionaryKeyPolicy?.ConvertName(name)));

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
        var (items, copies) = original is IDictionary entries && copy is IDictionary copied
            ? (EntriesOf(entries), EntriesOf(copied))
            : (original.Cast<object?>().ToList(), copy.Cast<object?>().ToList());
        if (items.Count != copies.Count) return false;
        // Even a set or a dictionary usually has its copies in the order in which they were written.
        var paired = items.Zip(copies).TakeWhile(pair => TryPair(pair.First, pair.Second)).Count();
        return paired == items.Count
            || ((original is IDictionary || CollectionLosses.IsUnordered(original) || CollectionLosses.IsUnordered(copy))
                && PairInAnyOrder(items[paired..], copies[paired..]));
    }

    private bool PairInAnyOrder(List<object?> items, List<object?> copies)
    {
        var (firstLoss, unpaired) = (_loss, new LinkedList<object?>(copies.OrderBy(HashOf)));
        foreach (var item in items.OrderBy(HashOf).TakeWhile(_ => _mismatches < MismatchesMax))
        {
            var candidate = unpaired.First;
            for (; candidate is not null && !TryPair(item, candidate.Value); candidate = candidate.Next) _mismatches++;
            if (candidate is null)
            {
                _loss = firstLoss;
                return false;
            }

            unpaired.Remove(candidate);
        }

        _loss = null;
        return true;
    }

    private bool TryPair(object? original, object? copy)
    {
        var before = _pairs.Count;
        if (AreEqual(original, copy)) return true;
        foreach (var pair in _pairs[before..]) _originalsByCopy.Remove(pair.Copy);
        _pairs.RemoveRange(before, _pairs.Count - before);
        return false;
    }

    // Sorting by this puts most elements at the same position as their copies.
    private int HashOf(object? item) => item switch
    {
        DictionaryEntry entry => HashOf(entry.Key),
        not null when IsObject(item.GetType()) => fieldsOf(item.GetType()).All
            .Aggregate(0, (hash, data) => HashCode.Combine(hash, HashOfScalar(data.Field.GetValue(item)))),
        _ => HashOfScalar(item),
    };
}
