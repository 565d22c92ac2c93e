using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Finds the members of an entity that a constructor, a mapping method or a computed property reads, by scanning its IL. The outbox uses
/// this to detect that such code copies a value that the database hasn't generated yet.
/// </summary>
internal static class MemberReads
{
    // The maximum depth of nested methods that are scanned.
    private const int DepthMax = 4;

    private static readonly ConcurrentDictionary<(Type Entity, MethodBase Method, int Position), Dictionary<string, bool>> Cache = new();

    /// <summary>
    /// Returns the names of the fields and properties that a method reads from the entity, either itself or in the methods that it passes
    /// the entity to. The value for each name is true if the read is certain, and false if it comes after a conditional branch.
    /// </summary>
    /// <param name="entity">The entity's runtime type.</param>
    /// <param name="method">The method or constructor to scan.</param>
    /// <param name="position">
    /// The argument that holds the entity, where <c>this</c> has position 0. Only positions 0 to 3 are recognized, because the scan looks
    /// for the instructions <c>ldarg.0</c> to <c>ldarg.3</c>.
    /// </param>
    public static Dictionary<string, bool> Of(Type entity, MethodBase method, int position) => Cache.GetOrAdd(
        (entity, method, position),
        static key => Search(key.Entity, key.Method, key.Position, DepthMax).GroupBy(static read => read.Name)
            .ToDictionary(static group => group.Key, static group => group.Any(static read => read.IsCertain)));

    private static IEnumerable<(string Name, bool IsCertain)> Search(Type entity, MethodBase method, int position, int depth)
    {
        // A method that returns a Boolean, such as IsNew or Equals, only tests the value and doesn't copy it.
        if (depth == 0 || (method as MethodInfo)?.ReturnType == typeof(bool)) yield break;
        var instructions = ILInstruction.Decode(position == 0 && method is MethodInfo instanceMethod
            ? MethodDispatch.Resolve(entity, instanceMethod)
            : method);
        var isCertain = true;
        foreach (var (load, use) in instructions.Zip(instructions.Skip(1)))
        {
            isCertain &= load.Code.FlowControl != FlowControl.Cond_Branch;
            if (load.Code.Name != $"ldarg.{position}") continue;
            if (use.Is("ldfld") && use.Member is { } field) yield return (field.Name, isCertain);
            if (use.Member is not MethodBase called) continue;
            // The value that is loaded just before a call is the call's last argument, or its receiver if it has no arguments.
            var lastPosition = called.GetParameters().Length - (called.IsStatic ? 1 : 0);

            // A constructor without parameters creates its own receiver, so the loaded value isn't passed to it.
            if (lastPosition == 0 && use.Is("newobj")) continue;
            if (lastPosition == 0 && called.Name.StartsWith("get_", StringComparison.Ordinal))
                yield return (called.Name["get_".Length..], isCertain);
            foreach (var read in Search(entity, called, lastPosition, depth - 1)) yield return (read.Name, read.IsCertain && isCertain);
        }
    }
}
