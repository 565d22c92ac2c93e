using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads a task's <c>wait_for</c> field, and converts it to the arguments of a <see cref="ControlTools.Wait"/> task. Tasks that the values
/// refer to are added to <c>dependencies</c>.
/// </summary>
internal static class WaitReader
{
    private const string Forms = "write { event: approval }, { delay: 30s } or { time: \"2027-01-01T08:00:00+01:00\" }";

    private static readonly string[] Kinds = ["event", "delay", "time"];
    private static readonly string[] Fields = [.. Kinds, "timeout"];

    public static JsonObject Read(ReadingContext context, ObjectFields task, List<TaskWait> waits)
    {
        var place = task.PlaceOf("wait_for");
        if (place.Kind != DocumentKind.Map)
        {
            context.Invalid(place, $"'wait_for' is {place.Node.Describe()}: {Forms}. To wait for tasks, write 'depends_on'.");
            return [];
        }

        var fields = ObjectFields.Of(context, place, "wait_for", [.. Fields, WaitTerms.Approval])!;
        Check(context, fields);
        var terms = new JsonObject(Fields.Where(fields.Has).Select(name => KeyValuePair.Create(name, Read(context, fields, name, waits))));
        if (fields.Boolean(WaitTerms.Approval) is not { } isApproval) return terms;
        context.Need(WaitTerms.ApprovalLevel);
        terms[WaitTerms.Approval] = isApproval;
        return terms;
    }

    private static void Check(ReadingContext context, ObjectFields fields)
    {
        var kind = fields.OneOf(Kinds);
        if (kind is null) context.Invalid(fields.Place, $"'wait_for' does not say for what: {Forms}.");
        else if (kind != "event") fields.Refuse(["timeout", WaitTerms.Approval], "goes with 'event': remove it.");
        else if (context.Scope.HasFlag(Scope.Error) && !fields.Has("timeout"))
            context.Invalid(fields.Place, "A cancel does not end the tasks of 'finally' and 'on_failure': give this wait a 'timeout'.");
    }

    private static JsonNode? Read(ReadingContext context, ObjectFields fields, string name, List<TaskWait> waits)
    {
        var value = context.With(Scope.Expressions, () => ReferenceScan.Read(context, fields.PlaceOf(name), waits));
        var isLiteral = value is not JsonValue || !ValueTemplate.ReferencesIn(value).Any();
        if (isLiteral && WaitTerms.FaultOf(name, value) is { } fault) context.Invalid(fields.PlaceOf(name), fault);
        return value;
    }
}
