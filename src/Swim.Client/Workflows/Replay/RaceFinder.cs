using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>Specifies what a workflow method's code does with tasks, apart from awaiting them.</summary>
[Flags]
internal enum TaskUses
{
    None = 0,

    /// <summary>It calls <c>Task.WhenAny</c> or <c>WaitAsync</c>.</summary>
    Race = 1,

    /// <summary>It reads how a task has finished.</summary>
    StatusCheck = 2,

    /// <summary>It drops a task, or stores one in a variable that it never reads.</summary>
    Discard = 4,

    /// <summary>It gets a task from code that can't be inspected, such as a delegate.</summary>
    Unknown = 8,
}

/// <summary>
/// Inspects the IL of a workflow method, and of the application code that it calls, to tell whether an unawaited task can be the loser of a
/// race. Running the method doesn't reveal that, because <c>Task.WhenAny</c> leaves no trace on a task if another has already finished.
/// </summary>
internal static class RaceFinder
{
    private const BindingFlags Methods = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
    private const int MethodsMax = 2_000;

    public static TaskUses UsesOf(MethodInfo workflow, Type owner)
    {
        var (seen, unvisited) = (new HashSet<MethodBase> { workflow }, new Stack<MethodBase>([workflow]));
        var uses = TaskUses.None;
        try
        {
            while (seen.Count < MethodsMax && unvisited.TryPop(out var method))
            {
                var code = ILInstruction.Decode(method);
                if (code.Zip(code.Skip(1)).Any(pair => ReturnsTask(pair.First) && Discards(pair.Second, code))) uses |= TaskUses.Discard;
                var used = code.Select(static step => step.Member).OfType<MethodBase>().ToList();
                uses = used.Aggregate(uses, static (all, member) => all | UseOf(member));
                foreach (var next in used.Concat(BodiesOf(method, owner)).Where(IsApplicationCode).Where(seen.Add)) unvisited.Push(next);
            }
        }
        catch (Exception exception) when (exception is TypeLoadException or IOException)
        {
            // A method that never runs may refer to an assembly that the application doesn't have.
            uses |= TaskUses.Unknown;
        }

        return unvisited.Count > 0 ? uses | TaskUses.Unknown : uses;
    }

    // Returns the state machine of an async method, and the workflow class's implementations of a virtual or interface method.
    private static IEnumerable<MethodBase> BodiesOf(MethodBase method, Type owner) =>
        (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(Methods) ?? [])
        .Concat(owner.GetMethods(Methods).Where(other => method.IsVirtual && other.Name.Split('.')[^1] == method.Name));

    private static bool IsApplicationCode(MethodBase method) => method.DeclaringType is { } type
        && type.Assembly != typeof(RaceFinder).Assembly && type.Namespace?.Split('.')[0] is not (nameof(System) or nameof(Microsoft));

    private static bool ReturnsTask(ILInstruction step) =>
        step.Is("call") && step.Member is MethodInfo method && method.ReturnType.IsAssignableTo(typeof(Task));

    // A debug build keeps an unused variable as a field of the state machine, with a name such as `<receipt>5__1`.
    private static bool Discards(ILInstruction step, List<ILInstruction> code) => step.Code == OpCodes.Pop
        || (step.Member is FieldInfo field && field.Name.Contains(">5__", StringComparison.Ordinal)
            && !code.Exists(other => other.Is("ldfld") && other.Member?.HasSameMetadataDefinitionAs(field) == true));

    private static TaskUses UseOf(MethodBase method)
    {
        if (WorkflowCode.IsStatusCheck(method)) return TaskUses.StatusCheck;
        if (method.DeclaringType?.IsAssignableTo(typeof(Task)) == true)
        {
            return method.Name is nameof(Task.WhenAny) or nameof(Task.WaitAsync) ? TaskUses.Race
                : method.Name is "get_IsCompleted" or "get_IsFaulted" ? TaskUses.StatusCheck
                : TaskUses.None;
        }

        var isIndirect = method.DeclaringType is { } type && (type.IsAssignableTo(typeof(Delegate)) || type.IsInterface);
        return isIndirect && method is MethodInfo info && info.ReturnType.IsAssignableTo(typeof(Task)) ? TaskUses.Unknown : TaskUses.None;
    }
}
