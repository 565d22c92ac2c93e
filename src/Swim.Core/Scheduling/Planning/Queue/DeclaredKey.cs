using System.Text.Json.Nodes;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Completes the key of a declared limit with the value of a task's argument or header. An argument counts as the handler reads it, if
/// its worker has declared a <see cref="ValueForm"/>, and otherwise as it was sent.
/// </summary>
internal static class DeclaredKey
{
    private const string Missing = "null";

    /// <summary>Returns the key. <paramref name="values"/> gets the failure if an argument can't be resolved.</summary>
    public static string Of(string name, KeySource source, WorkflowCells cells, TaskDefinition task, FlowValueResolver values)
    {
        var (by, form) = source;
        if (by.Length == 0) return name;
        if (by.StartsWith(HandlerLimits.HeaderPrefix, StringComparison.OrdinalIgnoreCase))
            return $"{name}/{HeaderOf(cells, by[HandlerLimits.HeaderPrefix.Length..].Trim())}";
        var scope = new ValueScope(cells, task.Index);
        var value = form is null
            ? ArgumentOf(by, scope, task.Arguments, values)
            : form.Select(by, task.Arguments, argument => argument is null ? null : values.Resolve(argument, scope));
        return $"{name}/{TextOf(value)}";
    }

    // Languages differ in the letter case of a GUID, and a handler reads both as the same value.
    private static string TextOf(JsonNode? value) =>
        ValueTemplate.TextOf(value) is var text && Guid.TryParseExact(text, "D", out var id) ? id.ToString() : text;

    private static string HeaderOf(WorkflowCells? cells, string header)
    {
        while (cells is { Lineage: not null, HasOwnHeaders: false }) cells = cells.Parent;
        if (cells is null) return Missing;
        return JsonDocumentReader.Read(cells.Headers.Span).Root?.At(header)?.Value ?? Missing;
    }

    private static JsonNode? ArgumentOf(string name, ValueScope scope, JsonObject arguments, FlowValueResolver values)
    {
        // A record that can't be split into members is the only argument, under a reserved name.
        if (arguments.Count == 1 && arguments.TryGetPropertyValue(JobConventions.ValueMember, out var whole))
        {
            var record = values.Resolve(whole, scope);
            return name == HandlerLimits.AllArguments ? record : MemberOf(record as JsonObject, name);
        }

        return name == HandlerLimits.AllArguments ? values.ResolveArguments(scope) : values.Resolve(MemberOf(arguments, name), scope);
    }

    // A .NET handler reads an argument under each of its names and in any letter case, so no spelling may escape the limit.
    private static JsonNode? MemberOf(JsonObject? members, string names) => names.Split(HandlerLimits.NameSeparator)
        .Select(name => members?[name] ?? members?.FirstOrDefault(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value)
        .FirstOrDefault(static value => value is not null);
}
