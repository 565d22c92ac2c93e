using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Resolves overrides and interface implementations by reflection, as a virtual call does. The handler lookup uses it to tell which method
/// a lambda would run, and which attributes apply to that method.
/// </summary>
internal static class MethodDispatch
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>Returns the method that runs when <paramref name="method"/> is called on an object of the specified type.</summary>
    public static MethodInfo Resolve(Type type, MethodInfo method)
    {
        if (!method.IsVirtual || method.IsStatic || type.IsInterface) return method;
        if (method.DeclaringType!.IsInterface) method = Implementation(type, method);
        return VirtualsNamed(type, method.Name)
            .FirstOrDefault(candidate => WithOverridden(candidate).Any(overridden => AreSame(overridden, method))) ?? method;
    }

    /// <summary>
    /// Returns the method itself, then the methods that it overrides, and then the interface methods with a handler attribute that it
    /// implements.
    /// </summary>
    public static IEnumerable<MethodInfo> Declarations(Type type, MethodInfo method) => type.IsInterface || method.IsStatic
        ? [method]
        : WithOverridden(method)
            .Concat(InterfaceHandlersOf(type).Where(candidate => !AreSame(candidate, method) && AreSame(Resolve(type, candidate), method)));

    /// <summary>Returns the methods that have a handler attribute in any interface of a type.</summary>
    public static IEnumerable<MethodInfo> InterfaceHandlersOf(Type type) => type.GetInterfaces()
        .SelectMany(static contract => contract.GetMethods(DeclaredMembers)).Where(TaskAnnotation.IsOn);

    /// <summary>Compares two methods. Unlike <c>==</c>, this ignores the derived type through which each was found.</summary>
    public static bool AreSame(MethodInfo first, MethodInfo second) =>
        first.DeclaringType == second.DeclaringType && first.HasSameMetadataDefinitionAs(second);

    private static MethodInfo Implementation(Type type, MethodInfo method)
    {
        var wanted = method.DeclaringType!;
        var all = type.GetInterfaces();
        // A variant interface may be implemented with other type arguments.
        var contract = all.Contains(wanted)
            ? wanted
            : Array.Find(all, candidate => candidate.HasSameMetadataDefinitionAs(wanted) && candidate.IsAssignableTo(wanted));
        if (contract is null) return method;
        var map = type.GetInterfaceMap(contract);
        return map.TargetMethods.ElementAtOrDefault(Array.FindIndex(map.InterfaceMethods, method.HasSameMetadataDefinitionAs)) ?? method;
    }

    private static IEnumerable<MethodInfo> WithOverridden(MethodInfo method)
    {
        for (var next = method; next is not null; next = Overridden(next)) yield return next;
    }

    private static MethodInfo? Overridden(MethodInfo method)
    {
        var inherited = VirtualsNamed(method.DeclaringType!.BaseType, method.Name);
        // Reflection shows an override with a narrower return type as a new method.
        return method.IsDefined(typeof(PreserveBaseOverridesAttribute), inherit: false)
            ? inherited.FirstOrDefault(overridden => ParameterTypes(overridden).SequenceEqual(ParameterTypes(method)))
            : inherited.FirstOrDefault(overridden => AreSame(overridden.GetBaseDefinition(), method.GetBaseDefinition()));
    }

    private static IEnumerable<Type> ParameterTypes(MethodInfo method) =>
        method.GetParameters().Select(static parameter => parameter.ParameterType);

    private static IEnumerable<MethodInfo> VirtualsNamed(Type? type, string name) => type is null
        ? []
        : type.GetMethods(DeclaredMembers).Where(method => method.IsVirtual && method.Name == name)
            .Concat(VirtualsNamed(type.BaseType, name));
}
