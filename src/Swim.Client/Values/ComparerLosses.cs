using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>Finds the sets and dictionaries that would arrive with another comparer, and so would look up or sort differently.</summary>
internal static class ComparerLosses
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // Bounds the comparison of two comparers' fields, which may form a cycle.
    private const int DepthMax = 6;

    private static readonly ConditionalWeakTable<Type, Shape> Shapes = [];

    /// <summary>Returns true if a member of this type promises a comparer. A sequence or list interface promises only elements.</summary>
    public static bool AppliesTo(Type declared) =>
        declared.IsInterface ? CollectionLosses.IsSetOrDictionary(declared) : ShapeOf(declared).Property is not null;

    public static bool HasCustomComparer(object? collection) => Find(collection) is not null;

    /// <summary>Returns the collection that holds a custom comparer, if the copy has an equivalent one. Otherwise, returns null.</summary>
    public static object? FindRestored(object? original, object? copy) =>
        Find(original) is { } custom && AreEquivalent(custom.Comparer, Find(copy)?.Comparer, DepthMax) ? custom.Owner : null;

    /// <summary>Returns an explanation if the collection would lose its comparer when it is read with this contract.</summary>
    public static string? FindLoss(object collection, JsonTypeInfo contract)
    {
        if (Find(collection) is not { } custom || WriteScope.Current.KeepsComparer.Contains(custom.Owner)) return null;
        // A sorted collection that is declared as an interface arrives as a hashed one, which compares strings ordinally.
        if (ReferenceEquals(custom.Comparer, StringComparer.Ordinal) && !ShapeOf(contract.Type).IsSorted) return null;
        if (FindRestored(collection, contract.CreateObject?.Invoke()) is not null) return null;
        return $"{TypeNames.Of(contract.Type)} would lose its comparer, because only the elements are written. Keep it in a get-only "
            + "property that creates the collection with its comparer, or copy the elements into a plain collection.";
    }

    private static Shape ShapeOf(Type type) => Shapes.GetValue(type, static key => new Shape(key));

    // Returns null for a collection with the default comparer, and for any other value.
    private static (object Owner, object Comparer)? Find(object? collection)
    {
        if (collection is null) return null;
        var shape = ShapeOf(collection.GetType());
        if (shape.Property?.GetValue(collection) is not { } value) return null;
        if (shape.IsWrapper) return Find(value);
        return ReferenceEquals(value, shape.Default) || ReferenceEquals(value, shape.LikeDefault) ? null : (collection, value);
    }

    // A constructor may create a new comparer for each collection, and few comparers override `Equals`.
    private static bool AreEquivalent(object? original, object? copy, int depth)
    {
        if (Equals(original, copy)) return true;
        if (original is null or IConvertible || original.GetType() != copy?.GetType()) return false;
        if (depth == 0) return true;
        if (original is Delegate first && copy is Delegate second)
            return first.Method == second.Method && AreEquivalent(first.Target, second.Target, depth - 1);
        return LevelsOf(original.GetType()).SelectMany(static level => level.GetFields(Declared))
            .All(member => AreEquivalent(member.GetValue(original), member.GetValue(copy), depth - 1));
    }

    private static IEnumerable<Type> LevelsOf(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType) yield return level;
    }

    /// <summary>Describes where one of .NET's collections, or a class that derives from one, keeps its comparer.</summary>
    private sealed class Shape
    {
        public Shape(Type type)
        {
            Property = LevelsOf(type).Where(static level => level.IsGenericType && DataFields.IsFramework(level))
                .Select(PropertyOf).FirstOrDefault(static property => property?.PropertyType.IsGenericType == true);
            if (Property is null) return;
            var (definition, compared) = (Property.PropertyType.GetGenericTypeDefinition(), Property.PropertyType.GenericTypeArguments[0]);
            IsSorted = definition == typeof(IComparer<>);
            IsWrapper = !IsSorted && definition != typeof(IEqualityComparer<>);
            if (IsWrapper) return;
            Default = (IsSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(compared)
                .GetProperty(nameof(Comparer<>.Default))?.GetValue(null);
            if (IsSorted) return;
            if (compared == typeof(string)) LikeDefault = StringComparer.Ordinal;
            else if (!CopyComparer.OverridesEquals(compared)) LikeDefault = ReferenceEqualityComparer.Instance;
        }

        /// <summary>Gets the property that returns the comparer or the wrapped collection, or null if there is neither.</summary>
        public PropertyInfo? Property { get; }

        public bool IsWrapper { get; }

        public bool IsSorted { get; }

        public object? Default { get; }

        /// <summary>Gets another comparer that behaves like the default one, or null.</summary>
        public object? LikeDefault { get; }

        private static PropertyInfo? PropertyOf(Type level)
        {
            var definition = level.GetGenericTypeDefinition();
            if (definition == typeof(ReadOnlyDictionary<,>)) return level.GetProperty("Dictionary", Declared);
            if (definition == typeof(ReadOnlySet<>)) return level.GetProperty("Set", Declared);
            return level.GetProperty("Comparer", Declared) ?? level.GetProperty("KeyComparer", Declared);
        }
    }
}
