using System.Reflection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Guesses from a class's constructor parameters and fields whether it may be a decorator around another handler class. <c>ClassHandler</c>
/// needs the guess, because the instance that a decorator wraps is known only at run time.
/// </summary>
internal static class DecoratorDetector
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // Generic classes can depend on ever deeper instantiations of themselves.
    private const int DepthMax = 8;

    /// <summary>
    /// Returns true if the outer class can hold an <paramref name="inner"/>, directly or through other implementations of the contract.
    /// </summary>
    public static bool MayWrap(Type outer, Type inner, Type contract)
    {
        List<Type> layer = [outer];
        for (var depth = 0; depth < DepthMax; depth++)
        {
            layer = [.. layer.SelectMany(DependenciesOf).Select(Unwrap).Where(contract.IsAssignableFrom).Distinct()];
            if (layer.Exists(inner.IsAssignableTo)) return true;
        }

        return false;
    }

    // The copy constructor of a record is not a dependency.
    private static IEnumerable<Type> DependenciesOf(Type? type) => type is null ? [] :
    [
        .. type.GetConstructors(DeclaredMembers).SelectMany(static constructor => constructor.GetParameters())
            .Select(static parameter => parameter.ParameterType).Where(parameter => parameter != type),
        .. type.GetFields(DeclaredMembers).Select(static member => member.FieldType),
        .. DependenciesOf(type.BaseType),
    ];

    // Returns the element type of an array, collection, factory or `Lazy`. Other generic types, such as `ILogger<T>`, provide no instance
    // of their type argument.
    private static Type Unwrap(Type type)
    {
        if (type.IsArray) return type.GetElementType()!;
        if (!type.IsGenericType) return type;
        if (type.IsAssignableTo(typeof(Delegate))) return type.GetMethod(nameof(Action.Invoke))!.ReturnType;
        var isContainer = type.GetGenericTypeDefinition() == typeof(Lazy<>) || type.IsAssignableTo(typeof(System.Collections.IEnumerable));
        return isContainer ? type.GenericTypeArguments[^1] : type;
    }
}
