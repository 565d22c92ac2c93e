using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Swim.Client.Values.State;

/// <summary>
/// Applies a <see cref="StatePatch"/> to deserialized values. The code may have changed since the patch was written, so a member that
/// doesn't fit, or that seems to have been renamed, is added to <see cref="Unread"/>.
/// </summary>
internal sealed class StateRestorer(StateShapes shapes, StateNames names)
{
    private const int UnreadMax = 256;

    private readonly Dictionary<int, (JsonElement Patch, object? Existing)> _definitions = [];
    private readonly Dictionary<int, object?> _restored = [];

    public HashSet<UnreadMember> Unread { get; } = [];

    /// <summary>Gets the names of all members in the ordinary arguments that the patch belongs to.</summary>
    public Lazy<HashSet<string>> SerializedNames { get; init; } = new(static () => []);

    /// <summary>Gets the unread member to restore under its apparent new name, or null.</summary>
    public UnreadMember? OnTrial { get; init; }

    /// <summary>Finds the objects that other parts refer to. Call it for every value before restoring the first.</summary>
    public void Index(JsonElement patch, object? existing)
    {
        if (patch.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in patch.EnumerateArray()) Index(item, null);
        }

        if (patch.ValueKind != JsonValueKind.Object) return;
        if (patch.TryGetProperty(StatePatch.New, out _)) existing = null;
        if (IdOf(patch) is { } id) _definitions[id] = (patch, existing);
        var shape = existing is null ? null : shapes.Of(existing);
        foreach (var part in patch.EnumerateObject().Where(static part => !part.NameEquals(StatePatch.Value)))
        {
            if (!part.NameEquals(StatePatch.At) || part.Value.ValueKind != JsonValueKind.Object || shape?.Collection is not { } collection)
            {
                Index(part.Value, shape?.FindMember(part.Name)?.Field.GetValue(existing));
                continue;
            }

            var items = collection.ItemsOf(existing!).ToList();
            var positions = PositionsOf(items, collection);
            foreach (var item in part.Value.EnumerateObject())
                Index(item.Value, positions.TryGetValue(item.Name, out var position) ? items[position].Value : null);
        }
    }

    /// <summary>Returns the restored value, or the existing one if the patch doesn't fit.</summary>
    public object? Restore(JsonElement patch, object? existing, Type declared, UnreadMember name, ValueJson? converter = null)
    {
        try
        {
            return converter is not null && patch.ValueKind == JsonValueKind.Object && patch.TryGetProperty(StatePatch.Value, out var value)
                ? converter.Read(value, declared)
                : Apply(patch, existing, declared);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Constructors, converters and comparers may throw anything.
            Skip(name);
            return existing;
        }
    }

    public void Skip(UnreadMember member)
    {
        if (Unread.Count < UnreadMax) Unread.Add(member);
    }

    private static int? IdOf(JsonElement patch) =>
        patch.TryGetProperty(StatePatch.Id, out var id) && id.ValueKind == JsonValueKind.Number && id.TryGetInt32(out var number)
            ? number
            : null;

    private static JsonException Mismatch() => new("The stored state doesn't fit its type.");

    private static Array CreateArray(JsonElement patch, Type element, int count)
    {
        int[] lengths = patch.TryGetProperty(StatePatch.Lengths, out var stored)
            ? [.. stored.EnumerateArray().Select(static length => length.GetInt32())]
            : [count];
        return lengths.Aggregate(1L, static (product, length) => checked(product * length)) == count
            ? Array.CreateInstance(element, lengths)
            : throw Mismatch();
    }

    private object? Apply(JsonElement patch, object? existing, Type declared)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (patch.ValueKind != JsonValueKind.Object)
        {
            return patch.ValueKind == JsonValueKind.Null && !declared.IsValueType ? null
                : patch.ValueKind == JsonValueKind.Array ? throw Mismatch()
                : shapes.Json.Read(patch, declared);
        }

        var result = ApplyObject(patch, existing, Nullable.GetUnderlyingType(declared) ?? declared);
        return result is null || declared.IsInstanceOfType(result) ? result : throw Mismatch();
    }

    private object? ApplyObject(JsonElement patch, object? existing, Type declared)
    {
        if (IdOf(patch) is { } id && _restored.TryGetValue(id, out var restored)) return restored;
        var named = patch.TryGetProperty(StatePatch.Type, out var name)
            ? names.FindType(name.GetString()!, declared) ?? throw Mismatch()
            : null;
        if (patch.TryGetProperty(StatePatch.Reference, out var reference))
        {
            var definition = _definitions[reference.GetInt32()];
            return Apply(definition.Patch, definition.Existing, named ?? declared);
        }

        if (patch.TryGetProperty(StatePatch.Static, out var member)) return FindStatic(member.GetString()!, named ?? declared);
        if (patch.TryGetProperty(StatePatch.Value, out var value))
        {
            var isValue = named is null || shapes.OfType(named).Kind == StateKind.Value;
            return Remember(patch, isValue ? shapes.Json.Read(value, named ?? declared) : throw Mismatch());
        }

        if (patch.TryGetProperty(StatePatch.New, out _)) existing = null;
        var isNewContainer = patch.TryGetProperty(StatePatch.Comparer, out _);
        var shape = shapes.OfType(named ?? (isNewContainer ? null : existing?.GetType()) ?? declared);
        var target = !isNewContainer && existing?.GetType() == shape.Type ? existing : null;
        if (target is null && !shape.CanCreate) throw Mismatch();
        if (shape.Kind != StateKind.Data) return patch.GetPropertyCount() == 1 && IdOf(patch) is not null ? target : throw Mismatch();
        if (shape.Collection is not null) target = ApplyItems(patch, shape, target, existing);
        else if (patch.TryGetProperty(StatePatch.Items, out _) || patch.TryGetProperty(StatePatch.At, out _)) throw Mismatch();
        else Remember(patch, target ??= shape.Create());
        ApplyMembers(patch, shape, target);
        return target;
    }

    private object? Remember(JsonElement patch, object? value) => IdOf(patch) is { } id ? _restored[id] = value : value;

    private object FindStatic(string name, Type type)
    {
        const BindingFlags Statics = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;
        if (StateNames.FindComparer(name) is { } comparer) return comparer;
        var field = StateShape.TypeAndBases(type).Select(level => level.GetField(name, Statics))
            .FirstOrDefault(static found => found is not null);
        return field?.GetValue(null) is { } value && shapes.Of(value).FindSingleton(value) is not null ? value : throw Mismatch();
    }

    private void ApplyMembers(JsonElement patch, StateShape shape, object target)
    {
        foreach (var part in patch.EnumerateObject())
        {
            var name = part.Name;
            if (name.StartsWith('$')) continue;
            var unread = new UnreadMember(shape.Name, name, RenameEvidence.Strong);
            var member = shape.FindMember(name);
            if (member is null)
            {
                // A stored member that the code lacks was simply removed, unless another member could be its new name.
                if (shape.IsIgnored(name) || FindMemberWithoutValue(patch, shape) is not { } unfilled) continue;
                unread = unread with { Unfilled = unfilled.Name };
                if (unread == OnTrial) member = unfilled;
                else Skip(unread);
            }

            if (member is { Field: var field })
                field.SetValue(target, Restore(part.Value, field.GetValue(target), field.FieldType, unread, member.Converter?.Value));
        }
    }

    private StateMember? FindMemberWithoutValue(JsonElement patch, StateShape shape) => shape.Members
        .Except(patch.EnumerateObject().Select(part => shape.FindMember(part.Name)))
        .FirstOrDefault(member => !member!.IsSerialized || !SerializedNames.Value.Contains(member.Name));

    // A mutable collection exists before its items do, because they may refer back to it.
    private object ApplyItems(JsonElement patch, StateShape shape, object? target, object? existing)
    {
        var collection = shape.Collection!;
        var hasAllItems = patch.TryGetProperty(StatePatch.Items, out var all);
        var hasChanges = patch.TryGetProperty(StatePatch.At, out _) || patch.TryGetProperty(StatePatch.Order, out _);
        if (target is not null && !hasAllItems && !hasChanges) return Remember(patch, target)!;
        List<StateItem> items = hasAllItems ? []
            : existing is not null && shapes.Of(existing).Collection is { } source ? [.. source.ItemsOf(existing)]
            : throw Mismatch();
        var comparer = patch.TryGetProperty(StatePatch.Comparer, out var stored) ? Apply(stored, null, collection.ComparerType!)
            : target is null || collection.IsMutable ? null
            : collection.ComparerOf(target);
        if (shape.Type.IsArray && hasAllItems) target = CreateArray(patch, collection.ValueType, all.GetArrayLength());
        if (collection.IsMutable)
            Remember(patch, target ??= collection.Type == shape.Type ? collection.CreateEmpty(comparer) : shape.Create());
        items = hasAllItems ? [.. all.EnumerateArray().Select(item => ReadItem(item, collection))] : ChangeItems(patch, items, collection);
        if (!collection.IsMutable) return collection.CreateImmutable(items, comparer);
        collection.Fill(target!, items);
        return target!;
    }

    private StateItem ReadItem(JsonElement item, CollectionShape collection) => collection.KeyType is { } key
        ? new(Apply(item[0], null, key), Apply(item[1], null, collection.ValueType))
        : new(null, Apply(item, null, collection.ValueType));

    private List<StateItem> ChangeItems(JsonElement patch, List<StateItem> items, CollectionShape collection)
    {
        var positions = PositionsOf(items, collection);
        if (patch.TryGetProperty(StatePatch.At, out var changes))
        {
            foreach (var change in changes.EnumerateObject())
            {
                var position = positions[change.Name];
                items[position] = items[position] with { Value = Apply(change.Value, items[position].Value, collection.ValueType) };
            }
        }

        if (!patch.TryGetProperty(StatePatch.Order, out var order)) return items;
        var sorted = positions.OrderBy(static position => position.Key, StringComparer.Ordinal)
            .Select(position => items[position.Value]).ToList();
        var ranks = order.EnumerateArray().Select(static rank => rank.GetInt32()).Distinct().ToList();
        return ranks.Count == items.Count ? ranks.ConvertAll(rank => sorted[rank]) : throw Mismatch();
    }

    private Dictionary<string, int> PositionsOf(List<StateItem> items, CollectionShape collection)
    {
        var positions = new Dictionary<string, int>(items.Count, StringComparer.Ordinal);
        foreach (var (index, item) in items.Index()) positions[shapes.AddressOf(item, index, collection)] = index;
        return positions;
    }
}
