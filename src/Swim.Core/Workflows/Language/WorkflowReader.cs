namespace Swim.Core.Workflows;

/// <summary>
/// Validates a parsed YAML or JSON document, and compiles it to a <c>WorkflowDefinition</c>. It checks everything that can be known before
/// the workflow runs, and rejects features that this version wouldn't honor. Each error has a location and says how to fix it. Invalid
/// input never causes an exception.
/// </summary>
internal static class WorkflowReader
{
    internal static readonly string[] Fields =
    [
        "name", "tasks", "output", "error_handling", "consistency", "retention", "on_winner_change", "max_concurrency",
        .. SchedulingReader.Fields, "stages", "timeout", "defaults", "on_failure", "finally", "labels",
    ];

    private static readonly string[] StoredFields =
        [.. Fields, .. GroupReader.Fields, "parallelism", "on_partial_failure", "if_unknown", "saga"];

    /// <summary>Returns the workflow, or up to <see cref="ReaderOptions.ErrorsMax"/> errors.</summary>
    public static WorkflowReading Read(DocumentNode document, ReaderOptions? options = null)
    {
        var context = new ReadingContext(options ?? new ReaderOptions());
        var location = new LocatedNode(document, "$");
        var definition = ReadWorkflow(context, location, null);
        if (definition is { Level: >= DocumentFormat.ControlFlow } && context is { Options.IsStored: false, Errors: [] })
            CheckCompiledForm(context, location, definition);
        return context.Errors.Count > 0 || definition is null ? new WorkflowReading(context.Errors) : new WorkflowReading(definition);
    }

    /// <summary>
    /// Reads the output of <see cref="CanonicalWorkflow.Write"/>, which may come from a node that knows more fields. A definition that
    /// needs a newer <c>DocumentFormat</c> than <paramref name="level"/> is rejected without being parsed.
    /// </summary>
    public static WorkflowReading FromCanonical(ReadOnlySpan<byte> utf8, int level = DocumentFormat.Latest)
    {
        if (CanonicalWorkflow.LevelOf(utf8) is var needed && needed > level) return new WorkflowReading([LevelTooHigh(level, needed)]);
        var options = level == DocumentFormat.Latest ? ReaderOptions.Accepted : ReaderOptions.Accepted with { Level = level };
        return JsonDocumentReader.Read(utf8).TryGet(out var root, out var error) ? Read(root, options) : new WorkflowReading([error]);
    }

    private static DocumentError LevelTooHigh(int level, int needed) =>
        new(DocumentErrorCode.Unimplemented, $"The workflow needs language level {needed}, but this node understands only {level}.",
            0, 0, "$");

    /// <summary>
    /// Reads a document or a stored child workflow. References to tasks that it doesn't contain are added to
    /// <paramref name="outerDependencies"/>, or are errors if that list is null. Returns null if errors leave no usable definition.
    /// </summary>
    internal static WorkflowDefinition? ReadWorkflow(
        ReadingContext context, LocatedNode location, List<TaskDependency>? outerDependencies, GroupKind? kind = null,
        SchedulingSettings? inherited = null)
    {
        if (ObjectFields.Of(context, location, "A workflow", context.Options.IsStored ? StoredFields : Fields) is not { } fields)
            return null;

        // Only the stored form has fields that start with $. `$level` is the document format, `$type` is the kind of a child workflow, and
        // `$of` is a child's number of elements.
        if (fields.Integer("$level", 1, int.MaxValue) is >= DocumentFormat.ControlFlow and <= DocumentFormat.Latest and var level)
            context.RequireFormat((int)level);
        var (name, onWinnerChange) = (ReadName(context, fields), ReadWinnerChange(context, fields));
        var (retention, consistency) = (ReadRetention(context, fields), ReadConsistency(context, fields));
        if (context.Depth == 0) context.Consistency = consistency;
        var labels = ReadLabels(context, fields);
        var elements = (int?)fields.Integer("$of", 0, WorkflowLimits.TasksMax);
        var defaults = ReadDefaults(context, fields, inherited);
        TaskReader.CheckDefaults(context, defaults);
        var reader = new BodyReader(context, defaults, fields, elements is null ? outerDependencies : []);
        if (reader.Read(kind ?? fields.Choice<GroupKind>("$type")) is not { } body) return null;
        body = RunLabels.Put(body, labels);
        body = body with { Name = name, OnWinnerChange = onWinnerChange, Retention = retention, Consistency = consistency };
        // The stored form of a child has the 'saga' field, which it inherits from its parent.
        var isInSaga = fields.Boolean("saga")
            ?? (body is { Group: null, Level: >= DocumentFormat.FailureHandling } && body.HasCompensation);
        if (isInSaga) body = body with { IsInSaga = true };
        body = MethodReader.Complete(context, location, body);

        // A stored child has only its body and its number of elements, so the tasks of the elements are recreated here.
        return elements is null || body.Group is null ? body : LoopExpander.Expand(body, elements.Value);
    }

    private static TaskDefaults ReadDefaults(ReadingContext context, ObjectFields fields, SchedulingSettings? inherited)
    {
        if (!context.Options.IsStored) context.Known = new KnownValues([], context.Options.Input, null);
        var handling = RetryReader.ErrorHandlingOf(context, fields);
        return new TaskDefaults(
            handling is null ? default : RetryReader.ReadErrorHandling(handling),
            SchedulingReader.ReadForWorkflow(context, fields, handling, inherited ?? SchedulingSettings.Default),
            fields.TryGet("defaults", out var defaults) ? ObjectFields.Of(context, defaults, "defaults", TaskReader.Settings) : null);
    }

    // The compiled form is deeper and larger than the document. It must not be stored if it couldn't be read back.
    private static void CheckCompiledForm(ReadingContext context, LocatedNode location, WorkflowDefinition definition)
    {
        if (definition.AllTasks.Count() is > WorkflowLimits.TasksMax and var count)
            TaskGraphBuilder.ReportTooManyTasks(context, location, count);
        else if (FromCanonical(CanonicalWorkflow.Write(definition), context.Options.Level).Errors is [var error, ..])
            context.Report(error.Code, location, $"The document exceeds a limit once it is compiled. {error.Message}");
    }

    private static string ReadName(ReadingContext context, ObjectFields fields)
    {
        if (fields.Text("name") is not { } name) return WorkflowDefaults.Name;
        if (name.Length is 0 or > WorkflowLimits.NameLengthMax || name.Any(char.IsControl))
            context.Invalid(fields.TryGet("name", out var field)
                ? field
                : fields.Location, $"'name' must have 1 to {WorkflowLimits.NameLengthMax} characters in one line: shorten or correct it.");
        return name;
    }

    private static Dictionary<string, string> ReadLabels(ReadingContext context, ObjectFields fields)
    {
        if (!fields.TryGet("labels", out var field)) return [];
        var members = field.Node.Members;
        var labels =
            members.ToDictionary(member => member.Name,
                member => member.Value.Kind == DocumentKind.Boolean ? member.Value.Describe() : member.Value.Written);
        if (field.Kind != DocumentKind.Map
            || members.Any(static member => member.Value.Kind is DocumentKind.List or DocumentKind.Map or DocumentKind.Null))
            context.Invalid(field, "'labels' has names with texts: write { team: billing }.");
        else if (RunLabels.FaultOf(labels) is { } error) context.Invalid(field, error);
        else if (!context.Options.IsStored && labels.Values.Any(ValueTemplate.IsIn))
            context.Invalid(field, "References are not replaced in 'labels': give such labels with the submission (--label).");
        if (labels.Count > 0) context.RequireFormat(DocumentFormat.ControlFlow);
        return labels;
    }

    private static TimeSpan? ReadRetention(ReadingContext context, ObjectFields fields)
    {
        if (!fields.TryGet("retention", out var field)) return null;
        var isNumber = field.Kind == DocumentKind.Number;
        if ((isNumber ? field.Node.Value : fields.Text("retention")) is not { } text) return null;
        if (!DurationText.TryParse(text, out var parsed))
        {
            context.Invalid(field, $"'{DocumentPath.Shorten(text)}' is not a retention period: write a number with s, m, h, d or w, such as {(isNumber ? DocumentPath.Shorten(text) : "30")}d.");
            return null;
        }

        // The canonical form has only whole seconds.
        var retention = TimeSpan.FromSeconds(parsed.Ticks / TimeSpan.TicksPerSecond);
        var (lowerBound, upperBound) = (context.Options.RetentionAbove, ForgettingOptions.RetentionMax);
        if (retention <= lowerBound || retention > upperBound)
            context.Invalid(field, $"'retention' must be more than {DurationText.Of(lowerBound)}, twice this cluster's grace, and at most {DurationText.Of(upperBound)}, and this is {DurationText.Of(retention)}: correct it.");
        return retention;
    }

    private static WorkflowConsistency ReadConsistency(ReadingContext context, ObjectFields fields)
    {
        var text = fields.Text("consistency");
        if (text is null or "any" || !fields.TryGet("consistency", out var field)) return WorkflowConsistency.Any;
        if (text == "majority") return WorkflowConsistency.Majority;
        if (text == "quorum")
            context.Unimplemented(field, "'consistency' quorum", "write 'majority', which needs more than half of the workflow's owners");
        else context.Invalid(field, $"'{DocumentPath.Shorten(text)}' is not a consistency: write 'any' or 'majority'.");
        return WorkflowConsistency.Any;
    }

    private static WinnerChangePolicy ReadWinnerChange(ReadingContext context, ObjectFields fields)
    {
        switch (fields.Text("on_winner_change"))
        {
            case null or "accept": return WinnerChangePolicy.Accept;
            case "rerun": return WinnerChangePolicy.Rerun;
            case "fail": return WinnerChangePolicy.Fail;
            case var unknown:
                fields.TryGet("on_winner_change", out var field);
                context.Invalid(
                    field, $"'{DocumentPath.Shorten(unknown)}' is not a value of 'on_winner_change': write 'accept', 'rerun' or 'fail'.");
                return WinnerChangePolicy.Accept;
        }
    }
}
