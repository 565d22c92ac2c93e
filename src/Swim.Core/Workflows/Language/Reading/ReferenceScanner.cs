using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Validates the references and expressions in a value of a workflow document, converts them to their stored syntax, and collects the tasks
/// that they depend on. It reports references that are malformed or misspelled, or whose path can never exist. The names of object members
/// aren't scanned.
/// </summary>
internal static class ReferenceScanner
{
    /// <summary>
    /// Returns the value in its stored form, and adds each referenced task to <paramref name="dependencies"/>. The result is meaningless if
    /// errors were reported.
    /// </summary>
    public static JsonNode? Read(ReadingContext context, LocatedNode location, List<TaskDependency> dependencies)
    {
        switch (location.Kind)
        {
            case DocumentKind.Text:
                return JsonValue.Create(ReadText(context, location, dependencies));
            case DocumentKind.List:
                var items = new JsonArray();
                for (var i = 0; i < location.Node.Items.Count && !context.ShouldStop; i++)
                    items.Add(Read(context, location.Item(i), dependencies));
                return items;
            case DocumentKind.Map:
                var members = new JsonObject();
                foreach (var member in location.Node.Members.TakeWhile(_ => !context.ShouldStop))
                    members.Add(member.Name, Read(context, location.Member(member), dependencies));
                return members;
            default:
                return location.Node.ToJsonNode();
        }
    }

    /// <summary>Validates an expression, and adds the tasks that it uses to <paramref name="dependencies"/>.</summary>
    public static void ReadExpression(ReadingContext context, LocatedNode location, string text, List<TaskDependency> dependencies)
    {
        context.RequireFormat(DocumentFormat.ControlFlow);
        var expression = Expression.Read(text, out var error);
        if (expression is null) context.Invalid(location, $"In the expression '{DocumentPath.Shorten(text)}': " + error);
        else if (!context.Options.IsStored && new ExpressionLinter(text).FindErrors().FirstOrDefault() is { } mistake)
            context.Invalid(location, $"In the expression '{DocumentPath.Shorten(text)}': " + mistake);
        if (expression is not null && context.Scope.HasFlag(Scope.Undo))
            CheckUndo(context, location, VariableFieldScanner.FindFields(text, Variables.Undo));
        foreach (var (name, task) in expression?.Variables ?? [])
        {
            if (!context.Options.IsStored && context.Scope.ValidateVariable(name) is { } scopeError) context.Invalid(location, scopeError);
            else if (task is not null)
                dependencies.Add(new TaskDependency(task, location, IsReference: true, IsForState: name == Variables.State));
        }
    }

    /// <summary>Reports an expression that was written without <c>${{ }}</c>.</summary>
    public static void RejectBareExpression(ReadingContext context, LocatedNode location, string expression) =>
        context.Invalid(
            location, $"This would be text, not an expression: write \"${{{{ {DocumentPath.Shorten(expression.Trim())} }}}}\".");

    // Only text with a function call counts as an expression, because "$GROUP.failed/$GROUP.total" may be intended as text.
    private static bool IsBareCall(string text) =>
        text.Zip(text.Skip(1)).Any(static pair => char.IsLetter(pair.First) && pair.Second == '(')
        && Expression.Parse(text, out _) is { Variables.Count: > 0 };

    // Validates a reference to a variable, a secret or an expression.
    private static void ReadExtended(
        ReadingContext context, LocatedNode location, ValueReference reference, List<TaskDependency> dependencies)
    {
        context.RequireFormat(DocumentFormat.ControlFlow);
        if (reference.Task is [Variables.ExpressionPrefix, .. var text]) ReadExpression(context, location, text, dependencies);
        if (reference.Task == Variables.VariablePrefix + Variables.Undo) CheckUndo(context, location, reference.Steps.Take(1));
        if (reference.Task[0] == Variables.SecretPrefix && !context.Scope.HasFlag(Scope.Secrets))
            context.Invalid(location, $"{reference.ToShown()} would be stored from here: use it only in the arguments of a tool.");
    }

    // Rejects unknown fields of $UNDO. With a misspelled `$UNDO.key`, a refund would find nothing to refund, and would still succeed.
    private static void CheckUndo(ReadingContext context, LocatedNode location, IEnumerable<string> fieldNames)
    {
        string[] fields = ["key", "succeeded"];
        if (!context.Options.IsStored && fieldNames.Except(fields).FirstOrDefault() is { } wrong)
            context.Invalid(
                location, $"$UNDO has 'key' and 'succeeded', not '{DocumentPath.Shorten(wrong)}'." + Wording.Near(wrong, fields));
    }

    private static string ReadText(ReadingContext context, LocatedNode location, List<TaskDependency> dependencies)
    {
        var text = location.Node.Value;
        if (context.Scope.HasFlag(Scope.Results) && !context.Options.IsStored && IsBareCall(text))
        {
            RejectBareExpression(context, location, text);
            return text;
        }

        if (context.Known is { } known)
        {
            if (SubmittedTextConverter.ToStored(text, known, context.Scope, context.Budget, out var syntaxError) is not { } stored)
            {
                context.Invalid(location, syntaxError);
                return text;
            }
            if (!context.CheckBudget(location)) return text;
            text = stored;
        }
        if (!ValueTemplate.IsIn(text)) return text;
        if (ValueTemplate.Parse(text, out var error) is not { } template)
        {
            context.Invalid(location,
                $"This is not a valid reference: {error}. Write $OUTPUT[task].name[0] or $INPUT.name[0], with $$ for the text itself.");
            return text;
        }
        foreach (var reference in template.References)
        {
            // Stop early, because building each message scans the whole text.
            if (context.ShouldStop) break;
            if (reference.IsExtended) ReadExtended(context, location, reference, dependencies);
            else CheckPath(context, location, reference);
        }

        dependencies.AddRange(template.References.Where(static reference => !reference.IsInput && !reference.IsExtended)
            .Select(reference => new TaskDependency(reference.Task, location, IsReference: true)));
        return text;
    }

    private static void CheckPath(ReadingContext context, LocatedNode location, ValueReference reference)
    {
        if (context.Known is not { } known) return;
        if (known.IsHttpJsonPath(reference)) context.RequireFormat(DocumentFormat.ControlFlow);
        var advice = context.Caller is null
            ? ", but the submission has none. Add one (--input)."
            : ". Add 'input' to the task that runs it.";
        if (reference.IsInput && context.Options.Input is { IsGiven: false })
            context.Invalid(location, $"{reference.ToShown()} needs an input{advice}");
        else if (known.Follow(reference) is { CanExist: false } end)
            context.Invalid(location, PathErrorMessage.Describe(location.Node.Value, reference, end));
    }
}
