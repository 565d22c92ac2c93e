using System.Text.Json;

namespace Swim.Client.Values.State;

/// <summary>
/// Compares a part of a workflow's state with its copy, field by field. The two are equal only if they also share objects in the same way.
/// </summary>
/// <param name="shapes">Describes the types.</param>
/// <param name="isKnownPair">Tells whether two objects belong together, or returns null if neither has been matched yet.</param>
internal sealed class StateComparer(StateShapes shapes, Func<object, object, bool?> isKnownPair)
{
    private const int DepthMax = 64;

    private Dictionary<object, object>? _copies;
    private HashSet<object>? _matched;

    public bool AreEqual(object? original, object? copy)
    {
        (_copies, _matched) = (null, null);
        try
        {
            return AreEqual(original, copy, 0);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The application's `Equals` methods and converters may throw anything.
            return false;
        }
    }

    private bool AreEqual(object? original, object? copy, int depth)
    {
        if (ReferenceEquals(original, copy)) return true;
        if (original is null || copy is null || depth > DepthMax) return false;
        var shape = shapes.Of(original);
        if (shape.Kind != StateKind.Data && original.Equals(copy)) return true;
        // JSON would hide half of a surrogate pair.
        if (shape.Type.IsPrimitive || original is string) return false;
        if (original is System.Text.StringBuilder text && copy is System.Text.StringBuilder other && !text.Equals(other)) return false;
        if (shape.HasIdentity && isKnownPair(original, copy) is { } isPair) return isPair;
        if (shape.ComparesAsJson) return shapes.Of(copy).ComparesAsJson && AreSimilar(shape.Type, copy) && HaveSameJson(original, copy);
        if (original is byte[] bytes) return copy is byte[] copied && bytes.AsSpan().SequenceEqual(copied);
        if (TypeOf(shape) != TypeOf(shapes.Of(copy)) || shape.FindSingleton(original) is not null) return false;
        if (!shape.Type.IsValueType)
        {
            _copies ??= new(ReferenceEqualityComparer.Instance);
            _matched ??= new(ReferenceEqualityComparer.Instance);
            if (_copies.TryGetValue(original, out var seen) && (shape.HasIdentity || seen == copy)) return seen == copy;
            if (!_matched.Add(copy) && shape.HasIdentity) return false;
            _copies[original] = copy;
        }

        if (original is Delegate call) return CallTheSame(call.GetInvocationList(), ((Delegate)copy).GetInvocationList(), depth);
        return (shape.Collection is not { } collection || HaveEqualItems(collection, original, copy, depth))
            && shape.Members.All(member => AreEqual(member.Field.GetValue(original), member.Field.GetValue(copy), depth + 1));
    }

    // A frozen collection's class depends on its items.
    private static Type TypeOf(StateShape shape) => shape.Collection is { IsMutable: false } immutable ? immutable.Type : shape.Type;

    // The classes of JSON nodes and of some other values have internal subclasses, which depend on how the value was created.
    private static bool AreSimilar(Type type, object copy) => type == copy.GetType() || !(type.IsVisible && copy.GetType().IsVisible);

    private bool HaveSameJson(object original, object copy) => JsonElement.DeepEquals(JsonOf(original), JsonOf(copy));

    private JsonElement JsonOf(object value) => JsonElement.Parse(shapes.Json.WriteUtf8(value, value.GetType()));

    private bool CallTheSame(Delegate[] original, Delegate[] copy, int depth) => original.Length == copy.Length
        && original.Zip(copy).All(
            pair => pair.First.Method == pair.Second.Method && AreEqual(pair.First.Target, pair.Second.Target, depth + 1));

    private bool HaveEqualItems(CollectionShape collection, object original, object copy, int depth)
    {
        if (!AreEqual(collection.ComparerOf(original), collection.ComparerOf(copy), depth + 1)) return false;
        if (original is Array { Rank: > 1 } array
            && Enumerable.Range(0, array.Rank).Any(rank => array.GetLength(rank) != ((Array)copy).GetLength(rank)))
            return false;
        var count = collection.ItemsOf(copy).Count();
        if (collection.ItemsOf(original).Take(count + 1).Count() != count) return false;
        return ItemsOf(original).Zip(ItemsOf(copy)).All(
            pair => AreEqual(pair.First.Key, pair.Second.Key, depth + 1) && AreEqual(pair.First.Value, pair.Second.Value, depth + 1));

        IEnumerable<StateItem> ItemsOf(object source) =>
            collection.IsUnordered && shapes.OfType(collection.KeyType ?? collection.ValueType).Kind == StateKind.Value
                ? collection.ItemsOf(source).OrderBy(item => shapes.TextOfKey(item.Key ?? item.Value), StringComparer.Ordinal)
                : collection.ItemsOf(source);
    }
}
