using System.Collections.Concurrent;
using System.Reflection;
using Swim.Client.Values;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>Finds the members of an entity that a constructor, a mapping or a computed property copies.</summary>
internal static class MemberReads
{
    private const int DepthMax = 4;

    private static readonly ConcurrentDictionary<(MethodBase Method, int Position), HashSet<string>> Known = new();

    /// <summary>Gives the names of the fields and properties that a method reads directly from one of its first four arguments.</summary>
    public static HashSet<string> Of(MethodBase method, int position) =>
        Known.GetOrAdd((method, position), static key => [.. Search(key.Method, key.Position, DepthMax)]);

    private static IEnumerable<string> Search(MethodBase method, int position, int depth)
    {
        // A method that gives a bool, such as IsNew or Equals, only asks about the value.
        if (depth == 0 || (method as MethodInfo)?.ReturnType == typeof(bool)) yield break;
        var steps = Instruction.Of(method);
        foreach (var (_, use) in steps.Zip(steps.Skip(1)).Where(pair => pair.First.Code.Name == $"ldarg.{position}"))
        {
            if (use.Is("ldfld") && use.Member is { } field) yield return field.Name;
            if (use.Member is not MethodBase called) continue;
            // What is loaded just before a call is its last argument, or else its object.
            var last = called.GetParameters().Length - (called.IsStatic ? 1 : 0);
            if (last == 0 && called.Name.StartsWith("get_", StringComparison.Ordinal)) yield return called.Name["get_".Length..];
            if (last == 0 && use.Is("newobj")) continue;
            foreach (var name in Search(called, last, depth - 1)) yield return name;
        }
    }
}
