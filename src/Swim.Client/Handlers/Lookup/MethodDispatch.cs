using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Client.Handlers.Lookup;

/// <summary>Follows overrides and implementations of interfaces, as a call in C# does.</summary>
internal static class MethodDispatch
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>Gives the method that runs when <paramref name="method"/> is called on an object of that type.</summary>
    public static MethodInfo On(Type type, MethodInfo method)
    {
        if (!method.IsVirtual || method.IsStatic || type.IsInterface) return method;
        if (method.DeclaringType!.IsInterface) method = Implementation(type, method);
        return VirtualsNamed(type, method.Name).FirstOrDefault(one => WithOverridden(one).Any(old => AreSame(old, method))) ?? method;
    }

    /// <summary>Gives the method itself, then those that it overrides, and then those of the interfaces that it implements.</summary>
    public static IEnumerable<MethodInfo> Declarations(Type type, MethodInfo method) => type.IsInterface || method.IsStatic
        ? [method]
        : WithOverridden(method).Concat(OfInterfaces(type).Where(one => !AreSame(one, method) && AreSame(On(type, one), method)));

    /// <summary>Gives the methods with a mark in all interfaces of a type.</summary>
    public static IEnumerable<MethodInfo> OfInterfaces(Type type) => type.GetInterfaces()
        .SelectMany(static contract => contract.GetMethods(Declared)).Where(TaskMark.IsOn);

    /// <summary>Unlike <c>==</c>, this ignores through which derived type a method was found.</summary>
    public static bool AreSame(MethodInfo one, MethodInfo other) =>
        one.DeclaringType == other.DeclaringType && one.HasSameMetadataDefinitionAs(other);

    private static MethodInfo Implementation(Type type, MethodInfo method)
    {
        var wanted = method.DeclaringType!;
        var all = type.GetInterfaces();
        // A variant interface may be implemented with other type arguments.
        var contract = all.Contains(wanted)
            ? wanted
            : Array.Find(all, one => one.HasSameMetadataDefinitionAs(wanted) && one.IsAssignableTo(wanted));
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
            ? inherited.FirstOrDefault(old => ParameterTypes(old).SequenceEqual(ParameterTypes(method)))
            : inherited.FirstOrDefault(old => AreSame(old.GetBaseDefinition(), method.GetBaseDefinition()));
    }

    private static IEnumerable<Type> ParameterTypes(MethodInfo method) => method.GetParameters().Select(static one => one.ParameterType);

    private static IEnumerable<MethodInfo> VirtualsNamed(Type? type, string name) => type is null
        ? []
        : type.GetMethods(Declared).Where(method => method.IsVirtual && method.Name == name).Concat(VirtualsNamed(type.BaseType, name));
}
