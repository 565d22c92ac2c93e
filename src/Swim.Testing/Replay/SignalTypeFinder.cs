using System.Reflection;
using Swim.Client.Flows;
using Swim.Client.Flows.Compiling;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Replay;

namespace Swim.Testing.Replay;

/// <summary>
/// Finds the payload types with which a workflow method may read a signal or request that it hasn't received yet, so that <c>SwimReplay</c>
/// can check the stored payload. The types come from the replayed waits, and from the static <c>SwimEvent</c> and <c>SwimRequest</c>
/// members that the method's code uses.
/// </summary>
internal sealed class SignalTypeFinder(Type workflow, IEnumerable<Step> steps)
{
    private ILookup<string, Type> ByName => field ??= steps.Where(static step => step.IsWaitForEvent)
        .Select(static step => (step.Name, Type: step.ResultType)).Concat(EventsUsedBy(workflow)).Distinct()
        .ToLookup(static entry => entry.Name, static entry => entry.Type);

    /// <summary>
    /// Returns the types for a signal's name. For an unknown name with a subject, such as <c>approval/7</c>, it tries the name without the
    /// subject.
    /// </summary>
    public IEnumerable<Type> Of(string name) =>
        !ByName.Contains(name) && name.LastIndexOf(SubjectNames.Separator) is > 0 and var separatorIndex
            ? Of(name[..separatorIndex])
            : ByName[name];

    private static IEnumerable<(string Name, Type Type)> EventsUsedBy(Type type) =>
        from member in WorkflowCode.MembersUsedBy(type)
        let signal = EventIn(member)
        where signal is not null
        select (signal.ToString()!, PayloadOf(signal.GetType())!);

    private static object? EventIn(MemberInfo? member)
    {
        try
        {
            return member switch
            {
                FieldInfo { IsStatic: true } staticField when IsEvent(staticField.FieldType) => staticField.GetValue(null),
                MethodInfo { IsStatic: true } getter when IsEvent(getter.ReturnType) && getter.GetParameters() is [] =>
                    getter.Invoke(null, null),
                _ => null,
            };
        }
        catch (Exception error) when (error is TargetInvocationException or TypeInitializationException or InvalidOperationException)
        {
            // The member can't be read without the running application, or belongs to an open generic type.
            return null;
        }
    }

    private static bool IsEvent(Type type) => PayloadOf(type) is not null;

    private static Type? PayloadOf(Type type)
    {
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        if (definition == typeof(SwimEvent<>) || definition == typeof(SwimRequest<,>)) return type.GenericTypeArguments[0];
        return definition == typeof(SwimRequest<>) ? typeof(NoResult) : null;
    }
}
