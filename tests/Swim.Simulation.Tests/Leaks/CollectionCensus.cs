using System.Collections;
using System.Reflection;
using Swim.Core.State;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Tests.Leaks;

/// <summary>Counts the entries of every collection in the core. Unlike the size of the heap, this is exact, and names a leak.</summary>
internal static class CollectionCensus
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Assembly Core = typeof(Cell).Assembly;

    /// <summary>Returns the totals by class and field.</summary>
    public static Dictionary<string, long> Of(IEnumerable<SimNode> nodes)
    {
        var counts = new Dictionary<string, long>();
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var hosts = nodes.SelectMany(static node => (object[])[node.Process!.State, node.Process.Membership]);
        var pending = new Stack<(FieldInfo? Field, object Value)>(hosts.SelectMany(PartsOf).Where(static part => IsOfCore(part.Value)));
        while (pending.TryPop(out var next))
        {
            var type = next.Value.GetType();
            var isFollowed = IsOfCore(next.Value) || type.IsArray || (type.IsGenericType && next.Value is not Delegate);
            if (!isFollowed || !seen.Add(next.Value)) continue;
            if (next.Field?.DeclaringType is { Namespace: not null } owner && owner.Assembly == Core
                && type.IsGenericType && type.GetProperty("Count")?.GetValue(next.Value) is int count)
            {
                var name = $"{owner.Name}.{next.Field.Name}";
                counts[name] = counts.GetValueOrDefault(name) + count;
            }

            foreach (var part in PartsOf(next.Value)) pending.Push(part);
        }

        return counts;
    }

    private static bool IsOfCore(object value) => value.GetType().Assembly == Core;

    private static IEnumerable<(FieldInfo? Field, object Value)> PartsOf(object value)
    {
        if (value.GetType().GetElementType() is { IsPrimitive: false } element && element != typeof(CellRow))
        {
            foreach (var item in ((IEnumerable)value).OfType<object>()) yield return (null, item);
        }

        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            foreach (var field in type.GetFields(OwnFields))
            {
                if (!field.FieldType.IsPrimitive && field.GetValue(value) is { } part) yield return (field, part);
            }
        }
    }
}
