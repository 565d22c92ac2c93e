using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Finds the types that System.Text.Json can serialize but can't deserialize, such as interfaces and classes without a usable constructor.
/// Swim uses it to reject such arguments when a job is enqueued.
/// </summary>
internal static class UnreadableTypes
{
    /// <summary>The advice for one of .NET's own types, which the application can't change.</summary>
    public const string FrameworkAdvice = "Use another type, such as a string or a record of your own, or add a JSON converter.";

    // Bounds the search, because a generic type can contain ever larger instantiations of itself.
    private const int TypesMax = 2_000;

    /// <summary>Returns the first such type that a value of <paramref name="type"/> may contain, or null.</summary>
    public static Type? FindIn(Type type, JsonSerializerOptions json, bool withDerived = true)
    {
        var seen = new HashSet<Type>();
        for (var pending = new Queue<Type>([type]); seen.Count < TypesMax && pending.TryDequeue(out var next);)
        {
            next = Nullable.GetUnderlyingType(next) ?? next;
            if (!seen.Add(next)) continue;
            if (ContractOf(next, json) is not { } contract) return next;
            if (contract.PolymorphismOptions is not null && !withDerived) continue;
            if (!CanBeCreated(contract)) return next;
            foreach (var part in PartsOf(contract)) pending.Enqueue(part);
        }

        return null;
    }

    public static string Advice(Type unreadable) => $"{TypeNames.Of(unreadable)} cannot be created from JSON. " + (
        DataFields.IsFramework(unreadable) ? FrameworkAdvice
        : unreadable.IsAbstract
            ? "Use a concrete type, or mark it with [JsonDerivedType(typeof(Derived), \"name\")] for each of its types."
        : "It needs a converter, or a public constructor whose parameters have the names and types of its properties.");

    private static JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions json)
    {
        try
        {
            return json.GetTypeInfo(type);
        }
        catch (Exception exception) when (exception is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static IEnumerable<Type> PartsOf(JsonTypeInfo contract) => contract.Properties
        .Where(static property =>
            (property.Set is not null || property.AssociatedParameter is not null) && property.CustomConverter is null)
        .Select(static property => property.PropertyType)
        .Concat(contract.PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [])
        .Concat(contract.ElementType is { } element ? [element] : []);

    public static bool CanBeCreated(JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions?.DerivedTypes.All(static derived => derived.TypeDiscriminator is not null) == true) return true;
        if (contract.Kind == JsonTypeInfoKind.None)
            return !contract.Type.IsAssignableTo(typeof(MemberInfo)) && !contract.Type.IsAssignableTo(typeof(Delegate));
        if (contract.Kind != JsonTypeInfoKind.Object) return CanBeFilled(contract);
        var parameters = (contract.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length;
        var bound = contract.Properties.Count(static property => property.AssociatedParameter is { IsMemberInitializer: false });
        return contract.CreateObject is not null || parameters == bound;
    }

    private static bool CanBeFilled(JsonTypeInfo collection)
    {
        try
        {
            return CollectionReaders.Has(collection.Type)
                || JsonSerializer.Deserialize(collection.Kind == JsonTypeInfoKind.Dictionary ? "{}" : "[]", collection) is not null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The collection's constructor is application code, and may throw anything.
            return false;
        }
    }
}
