using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Inspects the IL of a workflow method, and of the application code that it calls, to tell whether an unawaited task can be the loser of a
/// race. Running the method doesn't reveal that, because <c>Task.WhenAny</c> leaves no trace on a task if another has already finished.
/// </summary>
internal static class RaceFinder
{
    private const BindingFlags Methods = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
    private const int MethodsMax = 2_000;

    /// <summary>Returns true if the code races tasks or checks their status, and discards none.</summary>
    public static bool OnlyRaces(MethodInfo workflow, Type owner)
    {
        var (seen, unvisited) = (new HashSet<MethodBase> { workflow }, new Stack<MethodBase>([workflow]));
        var hasRace = false;
        try
        {
            while (seen.Count < MethodsMax && unvisited.TryPop(out var method))
            {
                var code = ILInstruction.Decode(method);
                if (code.Zip(code.Skip(1)).Any(static pair => ReturnsTask(pair.First) && pair.Second.Code == OpCodes.Pop)) return false;
                var used = code.Select(static step => step.Member).OfType<MethodBase>().ToList();
                hasRace |= used.Exists(IsRace);
                foreach (var next in used.Concat(BodiesOf(method, owner)).Where(IsApplicationCode).Where(seen.Add)) unvisited.Push(next);
            }
        }
        catch (Exception exception) when (exception is TypeLoadException or IOException)
        {
            // A method that never runs may refer to an assembly that the application doesn't have.
        }

        return hasRace || unvisited.Count > 0;
    }

    // Returns the state machine of an async method, and the workflow class's implementations of a virtual or interface method.
    private static IEnumerable<MethodBase> BodiesOf(MethodBase method, Type owner) =>
        (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(Methods) ?? [])
        .Concat(owner.GetMethods(Methods).Where(other => method.IsVirtual && other.Name.Split('.')[^1] == method.Name));

    private static bool IsApplicationCode(MethodBase method) => method.DeclaringType is { } type
        && type.Assembly != typeof(RaceFinder).Assembly && type.Namespace?.Split('.')[0] is not (nameof(System) or nameof(Microsoft));

    private static bool ReturnsTask(ILInstruction step) =>
        step.Is("call") && step.Member is MethodInfo method && method.ReturnType.IsAssignableTo(typeof(Task));

    private static bool IsRace(MethodBase method) => WorkflowCode.IsStatusCheck(method)
        || (method.DeclaringType == typeof(Task) && method.Name is nameof(Task.WhenAny) or "get_IsCompleted" or "get_IsFaulted");
}
