using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>Finds the members of an entity that a constructor, a mapping or a computed property copies.</summary>
internal static class MemberReads
{
    private const int DepthMax = 4;

    private static readonly ConcurrentDictionary<(Type Entity, MethodBase Method, int Position), Dictionary<string, bool>> Known = new();

    /// <summary>
    /// Gives the names of the fields and properties that a method reads directly from one of its first four arguments. With each comes
    /// whether that is certain, which it is not after a branch.
    /// </summary>
    public static Dictionary<string, bool> Of(Type entity, MethodBase method, int position) => Known.GetOrAdd(
        (entity, method, position),
        static key => Search(key.Entity, key.Method, key.Position, DepthMax).GroupBy(static read => read.Name)
            .ToDictionary(static same => same.Key, static same => same.Any(static read => read.IsCertain)));

    private static IEnumerable<(string Name, bool IsCertain)> Search(Type entity, MethodBase method, int position, int depth)
    {
        // A method that gives a bool, such as IsNew or Equals, only asks about the value.
        if (depth == 0 || (method as MethodInfo)?.ReturnType == typeof(bool)) yield break;
        var steps = Instruction.Of(position == 0 && method is MethodInfo own ? MethodDispatch.On(entity, own) : method);
        var isCertain = true;
        foreach (var (load, use) in steps.Zip(steps.Skip(1)))
        {
            isCertain &= load.Code.FlowControl != FlowControl.Cond_Branch;
            if (load.Code.Name != $"ldarg.{position}") continue;
            if (use.Is("ldfld") && use.Member is { } field) yield return (field.Name, isCertain);
            if (use.Member is not MethodBase called) continue;
            // What is loaded just before a call is its last argument, or else its object.
            var last = called.GetParameters().Length - (called.IsStatic ? 1 : 0);
            if (last == 0 && use.Is("newobj")) continue;
            if (last == 0 && called.Name.StartsWith("get_", StringComparison.Ordinal))
                yield return (called.Name["get_".Length..], isCertain);
            foreach (var read in Search(entity, called, last, depth - 1)) yield return (read.Name, read.IsCertain && isCertain);
        }
    }
}
