using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Values.State;

/// <summary>
/// Compares a workflow's state with its deserialized copy, and builds the <see cref="StatePatch"/> that makes the copy equal. It first
/// matches all serialized objects, and only then writes the rest, so that a private index refers to the serialized objects.
/// </summary>
/// <param name="shapes">Describes the types.</param>
/// <param name="names">Names the types.</param>
/// <param name="losses">Receives the members that can't be carried over. The patch is invalid if there are any.</param>
internal sealed class StateDiffer(StateShapes shapes, StateNames names, StateLosses losses)
{
    private readonly StateWriter _writer = new(shapes, names);
    private readonly List<(StateOrigin Origin, Action Write)> _deferred = [];

    public StatePatch Patch { get; } = new();

    /// <summary>Gets the approximate size that each member adds to the patch, for the members that differ.</summary>
    public Dictionary<StateOrigin, long> BytesByOrigin { get; } = [];

    /// <summary>Matches a serialized value with its copy.</summary>
    public void Match(object? original, object? copy, Type declared, StatePatch at, StateOrigin origin)
    {
        if (ReferenceEquals(original, copy)) return;
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (original is null || copy is null || !TryMatch(original, copy, declared, at, origin))
            Replace(original, copy, declared, at, origin);
    }

    /// <summary>Writes the differences. A member is abandoned as soon as it alone takes more than <paramref name="bytesMax"/>.</summary>
    public void Finish(int bytesMax)
    {
        foreach (var (origin, write) in _deferred.Where(work => !losses.Contains(work.Origin)))
        {
            var (before, used) = (Patch.TotalBytes, BytesByOrigin.GetValueOrDefault(origin));
            _writer.BytesMax = before + bytesMax - used;
            try
            {
                write();
                if (Patch.TotalBytes > before) BytesByOrigin[origin] = used + Patch.TotalBytes - before;
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                losses.Add(origin, exception is StateLossException
                    ? exception.Message
                    : $"Writing it as JSON throws {exception.GetType().Name}. Add a converter, or mark it with [JsonIgnore].");
            }
        }
    }

    // A query or a collection expression, whose type can't be declared, so that only its items matter.
    private static bool IsAnonymousSequence(StateShape shape) => shape.Type.IsAssignableTo(typeof(IEnumerable))
        && (shape.Kind == StateKind.Opaque || shape.Type.Name.StartsWith('<'));

    private void Replace(object? original, object? copy, Type declared, StatePatch at, StateOrigin origin) =>
        _deferred.Add((origin, () => _writer.Write(original, copy, declared, at)));

    private void CarryMember(StateMember member, object original, object copy, StatePatch at) =>
        _deferred.Add((member.Origin, () => _writer.WriteMember(member, original, copy, at)));

    private bool TryMatch(object original, object copy, Type declared, StatePatch at, StateOrigin origin)
    {
        var (shape, copyShape) = (shapes.Of(original), shapes.Of(copy));
        if (declared == typeof(object) && copy is JsonElement or JsonNode && original is not (JsonElement or JsonNode)) return false;
        if (shape.FindSingleton(original) is not null) return false;
        if (shape.HasIdentity && _writer.IsKnownPair(original, copy) is { } isPair) return isPair;
        if (shape.Type != copyShape.Type && copyShape.Kind == StateKind.Data && (shape.IsWrapper || copyShape.IsWrapper))
            return MatchWrapped(shape.IsWrapper ? shape.Members[0].Field.GetValue(original) : original, copy, declared, at, origin);
        if (copyShape is { Kind: StateKind.Data, Collection: not null }) return TryMatchCollection(original, copy, declared, at, origin);
        if (shape.Kind != StateKind.Data ? !_writer.Comparer.AreEqual(original, copy) : shape.Type != copyShape.Type) return false;
        _writer.Register(original, copy, at);
        if (shape.Kind == StateKind.Data) MatchMembers(shape, original, copy, at, origin);
        return true;
    }

    private bool MatchWrapped(object? original, object copy, Type declared, StatePatch at, StateOrigin origin)
    {
        if (shapes.Of(copy) is { IsWrapper: true, Members: [var items] })
            Match(original, items.Field.GetValue(copy), items.Field.FieldType, at.Member(items.Name), origin);
        else Match(original, copy, declared, at, origin);
        return true;
    }

    private void MatchMembers(StateShape shape, object original, object copy, StatePatch at, StateOrigin origin)
    {
        foreach (var member in shape.Members)
        {
            if (member.IsSerialized)
            {
                // An error names the application's member, rather than an item of a tuple.
                var named = StateShape.IsSystem(shape.Type) ? origin : member.Origin;
                Match(member.Field.GetValue(original), member.Field.GetValue(copy), member.Field.FieldType, at.Member(member.Name), named);
            }
            else
            {
                CarryMember(member, original, copy, at.Member(member.Name));
            }
        }
    }

    private bool TryMatchCollection(object original, object copy, Type declared, StatePatch at, StateOrigin origin)
    {
        var (shape, to) = (shapes.Of(original), shapes.Of(copy).Collection!);
        var from = (shape.Collection?.KeyType is null) == (to.KeyType is null) ? shape.Collection : null;
        var isSameType = shape.Type == copy.GetType();
        var isForeign = !(StateShape.IsSystem(shape.Type) || shape.Type.IsArray || IsAnonymousSequence(shape));
        if (!isSameType && (isForeign || (from is null && to.KeyType is not null))) return false;

        // Without keys or a stable order, a patch can't address the items.
        if (to is { IsUnordered: true, KeyType: null }) return _writer.Comparer.AreEqual(original, copy);
        var items = (from?.ItemsOf(original) ?? ((IEnumerable)original).Cast<object?>().Select(static item => new StateItem(null, item)))
            .ToList();
        var copies = to.ItemsOf(copy).ToList();

        // A query may have other results the second time, and then the serialized ones count.
        if (items.Count != copies.Count) return from is null;
        var (keys, copyKeys) = (KeysOf(items, to), KeysOf(copies, to));
        var positions = copyKeys.Index().DistinctBy(static key => key.Item).ToDictionary(static key => key.Item, static key => key.Index);
        if (positions.Count != keys.Count || !keys.TrueForAll(positions.ContainsKey)) return false;

        // A list stays the type that deserialization chose. A set or a sorted collection behaves differently, so it gets its type back.
        var target = from is not null && (from.IsSorted || (from.IsSet && !to.IsSet)) ? from : to;
        var hasOtherComparer = from is not null && !_writer.Comparer.AreEqual(from.ComparerOf(original), to.ComparerOf(copy));
        var isReplaced = target.Type != to.Type || hasOtherComparer;
        if (isReplaced) _deferred.Add((origin, () => WriteContainer(target, from!.ComparerOf(original), declared, at)));
        if (isSameType || target.Type == shape.Type) _writer.Register(original, isReplaced ? null : copy, at);
        if (from is { IsUnordered: false } && target is { IsSorted: false, IsUnordered: false } && !keys.SequenceEqual(copyKeys))
            _deferred.Add((origin, () => WriteOrder(keys, at)));
        var patches = at.Member(StatePatch.At);
        foreach (var (key, item) in keys.Zip(items))
            Match(item.Value, copies[positions[key]].Value, to.ValueType, patches.Member(key), origin);
        if (isSameType) MatchMembers(shape, original, copy, at, origin);
        return true;
    }

    private List<string> KeysOf(List<StateItem> items, CollectionShape collection) =>
        [.. items.Select((item, index) => shapes.AddressOf(item, index, collection))];

    private void WriteContainer(CollectionShape target, object? comparer, Type declared, StatePatch at)
    {
        _writer.WriteType(target.Type, declared, at);
        _writer.WriteComparer(target, comparer, at);
    }

    private static void WriteOrder(List<string> keys, StatePatch at)
    {
        var ranks = keys.Order(StringComparer.Ordinal).Index().ToDictionary(static key => key.Item, static key => key.Index);
        at.Member(StatePatch.Order).WriteNumbers(keys.Select(key => ranks[key]));
    }
}
