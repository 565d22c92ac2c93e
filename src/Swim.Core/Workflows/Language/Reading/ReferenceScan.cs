using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Expressions;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Validates the references and expressions in a value of a workflow document, converts them to their stored syntax, and collects the tasks
/// that they depend on. It reports references that are malformed or misspelled, or whose path can never exist. The names of object members
/// aren't scanned.
/// </summary>
internal static class ReferenceScan
{
    /// <summary>
    /// Returns the value in its stored form, and adds the tasks that it refers to to <paramref name="found"/>. The result is meaningless if
    /// errors were reported.
    /// </summary>
    public static JsonNode? Read(ReadingContext context, PlacedNode place, List<TaskWait> found)
    {
        switch (place.Kind)
        {
            case DocumentKind.Text:
                return JsonValue.Create(ReadText(context, place, found));
            case DocumentKind.List:
                var items = new JsonArray();
                for (var i = 0; i < place.Node.Items.Count && !context.IsFull; i++) items.Add(Read(context, place.Item(i), found));
                return items;
            case DocumentKind.Map:
                var members = new JsonObject();
                foreach (var member in place.Node.Members.TakeWhile(_ => !context.IsFull)) members.Add(member.Name, Read(context, place.Member(member), found));
                return members;
            default:
                return place.Node.ToJsonNode();
        }
    }

    /// <summary>Validates an expression, and adds the tasks that it uses to <paramref name="found"/>.</summary>
    public static void ReadExpression(ReadingContext context, PlacedNode place, string text, List<TaskWait> found)
    {
        context.Need(TaskFlow.Level);
        var expression = Expression.Read(text, out var fault);
        if (expression is null) context.Invalid(place, $"In the expression '{DocumentPath.Shorten(text)}': " + fault);
        else if (!context.Options.IsStored && new ExpressionSlips(text).Faults().FirstOrDefault() is { } slip)
            context.Invalid(place, $"In the expression '{DocumentPath.Shorten(text)}': " + slip);
        if (expression is not null && !context.Options.IsStored && LocalTimeFields.AreNamedIn(text)) context.NeedOfMembers(RunZone.Level);
        if (expression is not null && context.Scope.HasFlag(Scope.Undo)) CheckUndo(context, place, NamedFields.In(text, Variables.Undo));
        foreach (var (name, task) in expression?.Variables ?? [])
        {
            if (!context.Options.IsStored && name == Variables.Headers) context.NeedOfMembers(LanguageLevel.OfJobControl);
            if (!context.Options.IsStored && context.Scope.WhyNot(name) is { } why) context.Invalid(place, why);
            else if (task is not null) found.Add(new TaskWait(task, place, IsReference: true, IsForState: name == Variables.State));
        }
    }

    /// <summary>Reports an expression that was written without <c>${{ }}</c>.</summary>
    public static void RefuseBare(ReadingContext context, PlacedNode place, string meant) =>
        context.Invalid(place, $"This would be text, not an expression: write \"${{{{ {DocumentPath.Shorten(meant.Trim())} }}}}\".");

    // Only text with a function call counts as an expression, because "$GROUP.failed/$GROUP.total" may be intended as text.
    private static bool IsBareCall(string text) => text.Zip(text.Skip(1)).Any(static two => char.IsLetter(two.First) && two.Second == '(')
        && Expression.Parse(text, out _) is { Variables.Count: > 0 };

    private static void ReadExtended(ReadingContext context, PlacedNode place, ValueReference reference, List<TaskWait> found)
    {
        context.Need(TaskFlow.Level);
        if (reference.Task is [Variables.Formula, .. var text]) ReadExpression(context, place, text, found);
        if (reference.Task == Variables.Variable + Variables.Undo) CheckUndo(context, place, reference.Steps.Take(1));
        if (reference.Task[0] == Variables.Secret && !context.Scope.HasFlag(Scope.Secrets))
            context.Invalid(place, $"{reference.ToShown()} would be stored from here: use it only in the arguments of a tool.");
    }

    // A misspelled field must be an error. A refund that didn't get the key would find nothing to refund, and would succeed.
    private static void CheckUndo(ReadingContext context, PlacedNode place, IEnumerable<string> named)
    {
        string[] fields = ["key", "succeeded"];
        if (!context.Options.IsStored && named.Except(fields).FirstOrDefault() is { } wrong)
            context.Invalid(place, $"$UNDO has 'key' and 'succeeded', not '{DocumentPath.Shorten(wrong)}'." + Wording.Near(wrong, fields));
    }

    private static string ReadText(ReadingContext context, PlacedNode place, List<TaskWait> found)
    {
        var text = place.Node.Value;
        if (context.Scope.HasFlag(Scope.Results) && !context.Options.IsStored && IsBareCall(text))
        {
            RefuseBare(context, place, text);
            return text;
        }

        if (context.Known is { } known)
        {
            if (SubmittedText.ToStored(text, known, context.Scope, context.Work, out var wrong) is not { } stored)
            {
                context.Invalid(place, wrong);
                return text;
            }
            if (!context.HasWorkLeft(place)) return text;
            text = stored;
        }
        if (!ValueTemplate.IsIn(text)) return text;
        if (ValueTemplate.Parse(text, out var fault) is not { } template)
        {
            context.Invalid(place, $"This is not a valid reference: {fault}. Write $OUTPUT[task].name[0] or $INPUT.name[0], with $$ for the text itself.");
            return text;
        }
        foreach (var reference in template.References)
        {
            // Stop early, because building each message scans the whole text.
            if (context.IsFull) break;
            if (reference.IsExtended) ReadExtended(context, place, reference, found);
            else Check(context, place, reference);
        }

        found.AddRange(template.References.Where(static reference => !reference.IsInput && !reference.IsExtended)
            .Select(reference => new TaskWait(reference.Task, place, IsReference: true)));
        return text;
    }

    private static void Check(ReadingContext context, PlacedNode place, ValueReference reference)
    {
        if (context.Known is not { } known) return;
        if (known.IsJsonOfTool(reference)) context.Need(TaskFlow.Level);
        var advice = context.Caller is null
            ? ", but the submission has none. Add one (--input)."
            : ". Add 'input' to the task that runs it.";
        if (reference.IsInput && context.Options.Input is { IsGiven: false })
            context.Invalid(place, $"{reference.ToShown()} needs an input{advice}");
        else if (known.Follow(reference) is { IsThere: false } end)
            context.Invalid(place, PathFault.Describe(place.Node.Value, reference, end));
    }
}
