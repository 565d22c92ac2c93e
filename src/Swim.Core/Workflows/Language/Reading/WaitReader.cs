using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>wait_for</c> field, and converts it to the arguments of a <see cref="ControlTools.Wait"/> task. Tasks that the values
/// refer to are added to <c>dependencies</c>.
/// </summary>
internal static class WaitReader
{
    private const string Examples = "write { event: approval }, { delay: 30s } or { time: \"2027-01-01T08:00:00+01:00\" }";

    private static readonly string[] Kinds = ["event", "delay", "time"];
    private static readonly string[] Fields = [.. Kinds, "timeout"];

    public static JsonObject Read(ReadingContext context, ObjectFields task, List<TaskDependency> dependencies)
    {
        var location = task.LocationOf("wait_for");
        if (location.Kind != DocumentKind.Map)
        {
            context.Invalid(location, $"'wait_for' is {location.Node.Describe()}: {Examples}. To wait for tasks, write 'depends_on'.");
            return [];
        }

        var fields = ObjectFields.Of(context, location, "wait_for", [.. Fields, WaitTerms.Approval])!;
        Check(context, fields);
        var arguments =
            new JsonObject(Fields.Where(fields.Has).Select(name => KeyValuePair.Create(name, Read(context, fields, name, dependencies))));
        if (fields.Boolean(WaitTerms.Approval) is not { } isApproval) return arguments;
        context.RequireFormat(DocumentFormat.Approvals);
        arguments[WaitTerms.Approval] = isApproval;
        return arguments;
    }

    private static void Check(ReadingContext context, ObjectFields fields)
    {
        var kind = fields.OneOf(Kinds);
        if (kind is null) context.Invalid(fields.Location, $"'wait_for' does not say for what: {Examples}.");
        else if (kind != "event") fields.Reject(["timeout", WaitTerms.Approval], "goes with 'event': remove it.");
        else if (context.Scope.HasFlag(Scope.Error) && !fields.Has("timeout"))
            context.Invalid(fields.Location, "A cancel does not end the tasks of 'finally' and 'on_failure': give this wait a 'timeout'.");
    }

    private static JsonNode? Read(ReadingContext context, ObjectFields fields, string name, List<TaskDependency> dependencies)
    {
        var value = context.WithScope(Scope.Expressions, () => ReferenceScanner.Read(context, fields.LocationOf(name), dependencies));
        var isLiteral = value is not JsonValue || !ValueTemplate.ReferencesIn(value).Any();
        if (isLiteral && WaitTerms.ValidateArgument(name, value) is { } error) context.Invalid(fields.LocationOf(name), error);
        return value;
    }
}
