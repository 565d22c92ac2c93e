using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>Searches a workflow method, and the code that it calls, for a <c>finally</c> block that awaits something.</summary>
internal static class CleanupSearch
{
    private const int MethodsMax = 2_000;

    /// <summary>Returns true if there is such a block, or if the method calls asynchronous code that can't be inspected.</summary>
    public static bool MayFindIn(MethodBase workflow)
    {
        try
        {
            return !RuntimeFeature.IsDynamicCodeSupported || Search(workflow);
        }
        catch (Exception exception) when (exception is TypeLoadException or IOException)
        {
            return true;
        }
    }

    private static bool Search(MethodBase workflow)
    {
        HashSet<MethodBase> seen = [workflow];
        var pending = new Queue<MethodBase>(seen);
        while (pending.TryDequeue(out var method))
        {
            var body = MoveNextOf(method) ?? method;
            if (seen.Count > MethodsMax || (IsAsynchronous(method) && AwaitsInFinally(body))) return true;
            foreach (var (code, member) in ILInstruction.Decode(body))
            {
                // A token is part of an expression, such as the lambda of a step, whose method runs elsewhere.
                if (member is not MethodBase called || code == OpCodes.Ldtoken) continue;
                if (IsAsynchronous(called) && IsChosenAtRunTime(called)) return true;
                if (!IsLibraryCode(called) && seen.Add(called)) pending.Enqueue(called);
            }
        }

        return false;
    }

    private static MethodInfo? MoveNextOf(MethodBase method) => method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
        .GetMethod(nameof(IAsyncStateMachine.MoveNext), BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    // The compiler turns a finally block that awaits, and so also `await using`, into a clause that catches any object.
    private static bool AwaitsInFinally(MethodBase body) => body.GetMethodBody()?.ExceptionHandlingClauses
        .Any(static clause => clause.Flags == ExceptionHandlingClauseOptions.Clause && clause.CatchType == typeof(object)) == true;

    private static bool IsAsynchronous(MethodBase method) =>
        method is MethodInfo { ReturnType: var type } && type.GetMethod(nameof(Task.GetAwaiter), Type.EmptyTypes) is not null;

    private static bool IsChosenAtRunTime(MethodBase method) => typeof(Delegate).IsAssignableFrom(method.DeclaringType)
        || (method is { IsVirtual: true, IsFinal: false, DeclaringType.IsSealed: false } && !IsLibraryCode(method));

    private static bool IsLibraryCode(MethodBase method) => method.Module.Assembly == typeof(WorkflowContext).Assembly
        || method.Module.Assembly.GetName().Name?.Split('.')[0] is "System" or "Microsoft";
}
