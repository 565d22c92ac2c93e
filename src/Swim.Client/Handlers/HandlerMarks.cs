using System.Reflection;
using System.Text.Json;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// Finds the sensitive paths in the arguments and the result of a handler. A parameter counts as marked if any declaration of the method
/// marks it, because the caller may know only an interface, and the worker only a class.
/// </summary>
/// <param name="inputs">The parameters after which the arguments are named.</param>
/// <param name="methods">The known declarations of the method. The first one provides the result type.</param>
internal sealed class HandlerMarks(HandlerInputs inputs, params MethodInfo[] methods)
{
    private Cached? _cached;

    /// <summary>Returns the list of paths, which is empty if nothing is marked. It is cached for the most recent options.</summary>
    public string PathsIn(JsonSerializerOptions json) =>
        (_cached is { } cached && cached.Json == json ? cached : _cached = new(json, Find(json))).Paths;

    /// <summary>Returns the list that a worker declares, which also says if none of the paths concern the result.</summary>
    public string DeclarationIn(JsonSerializerOptions json)
    {
        if (PathsIn(json) is not { Length: > 0 } paths) return "";
        var hasMarkedResult = OutputOf(methods[0].ReturnType) is { } output && SensitiveMembers.In(output, json).Length > 0;
        return hasMarkedResult ? paths : SensitivePaths.Union(paths, SensitivePaths.UnmarkedResult);
    }

    private static IEnumerable<MethodInfo> WithInterfaces(MethodInfo method) => (method.ReflectedType?.GetInterfaces() ?? [])
        .SelectMany(static contract => contract.GetMethods())
        .Where(other => other.Name == method.Name && TypesOf(other).SequenceEqual(TypesOf(method))).Append(method);

    private static IEnumerable<Type> TypesOf(MethodInfo method) => method.GetParameters().Select(static input => input.ParameterType);

    private static Type? OutputOf(Type returned) =>
        returned.IsAssignableTo(typeof(Task)) || returned.IsAssignableTo(typeof(ITaskResult)) || returned == typeof(ValueTask)
        || (returned.IsGenericType && returned.GetGenericTypeDefinition() == typeof(ValueTask<>))
            ? returned.GenericTypeArguments is [var inner, ..] ? OutputOf(inner) : null
            : returned == typeof(void) ? null : returned;

    private string Find(JsonSerializerOptions json)
    {
        var members = new SensitiveMembers(json);
        var declarations = methods.SelectMany(WithInterfaces).Select(static method => method.GetParameters()).ToList();
        foreach (var input in inputs.All)
        {
            var isMarked = declarations.Select(parameters => parameters.ElementAtOrDefault(input.Position)).Append(input)
                .Any(static parameter => parameter is not null && Attribute.IsDefined(parameter, typeof(SwimSensitiveAttribute)));
            var names = TakesRecord(json) ? [""] : inputs.NamesOf(input, json);
            foreach (var name in names)
            {
                if (isMarked) members.AddWhole(input.ParameterType, name);
                else members.Add(input.ParameterType, name);
            }
        }

        if (OutputOf(methods[0].ReturnType) is { } output) members.Add(output, "");
        return members.List;
    }

    private bool TakesRecord(JsonSerializerOptions json)
    {
        try
        {
            return inputs.RecordFor(json) is not null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Writing or reading the arguments reports this error with more context.
            return false;
        }
    }

    private sealed record Cached(JsonSerializerOptions Json, string Paths);
}
