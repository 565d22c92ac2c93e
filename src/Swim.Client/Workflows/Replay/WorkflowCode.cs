using System.Reflection;
using System.Runtime.CompilerServices;
using Swim.Client.Values;
using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Inspects the IL of a workflow class, for facts that running it doesn't reveal, such as whether it checks tasks for cancellation.
/// </summary>
internal static class WorkflowCode
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> CancellationChecks = [];
    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> RuntimeAsyncUses = [];

    /// <summary>Returns the fields and methods that the class and its base classes refer to.</summary>
    public static IEnumerable<MemberInfo> MembersUsedBy(Type? type) => type is null || type == typeof(object)
        ? []
        : MethodsOf(type).SelectMany(ILInstruction.Decode).Select(static instruction => instruction.Member).OfType<MemberInfo>()
            .Union(MembersUsedBy(type.BaseType));

    /// <summary>Returns true if the class can notice a cancellation without an exception being thrown.</summary>
    public static bool ChecksCancellation(Type type) =>
        CancellationChecks.GetValue(type, static inspected => new(MembersUsedBy(inspected).Any(IsCancellationCheck))).Value;

    /// <summary>Returns true if the class, or a method of the application that it calls, is compiled with runtime async.</summary>
    public static bool UsesRuntimeAsync(Type type) =>
        RuntimeAsync.IsSupported && RuntimeAsyncUses.GetValue(type, static inspected => new(FindRuntimeAsync(inspected))).Value;

    /// <summary>Returns true for a member that reveals how a task has finished, without throwing.</summary>
    public static bool IsStatusCheck(MemberInfo member) => member is MethodInfo method
        && typeof(Task).IsAssignableFrom(method.DeclaringType)
        && (method.Name is "get_IsCanceled" or "get_IsCompletedSuccessfully" or "get_Status" or nameof(Task.ContinueWith)
            || method.GetParameters().Any(static parameter => parameter.ParameterType == typeof(ConfigureAwaitOptions)));

    private static bool FindRuntimeAsync(Type? type) => type is not null && type != typeof(object)
        && (MethodsOf(type).Any(RuntimeAsync.IsUsedBy) || CallsRuntimeAsync(type) || FindRuntimeAsync(type.BaseType));

    private static bool CallsRuntimeAsync(Type type)
    {
        try
        {
            return MembersUsedBy(type).OfType<MethodInfo>().Any(RuntimeAsync.IsUsedBy);
        }
        catch (Exception exception) when (exception is TypeLoadException or IOException)
        {
            // A method that never runs may have a variable whose type is in an assembly that the application doesn't have.
            return false;
        }
    }

    private static bool IsCancellationCheck(MemberInfo member) =>
        IsStatusCheck(member) || (member.DeclaringType == typeof(CancellationToken) && member.Name == "get_IsCancellationRequested");

    // The bodies of async methods and lambdas are in nested types, which repeat the type parameters of their class.
    private static IEnumerable<MethodInfo> MethodsOf(Type type) =>
        type.GetMethods(DeclaredMembers).Concat(type.GetNestedTypes(DeclaredMembers)
        .Select(nested => type.IsConstructedGenericType && nested.GetGenericArguments().Length == type.GenericTypeArguments.Length
            ? nested.MakeGenericType(type.GenericTypeArguments)
            : nested)
        .SelectMany(MethodsOf));
}
