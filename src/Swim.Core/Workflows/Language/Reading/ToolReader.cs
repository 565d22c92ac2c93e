using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>tool</c> and <c>arguments</c> from a document. It checks the arguments against the signature of a built-in tool, or
/// against the schema that a worker has announced.
/// </summary>
internal sealed class ToolReader(ReadingContext context)
{
    public (string Tool, JsonObject Arguments) Read(ObjectFields fields, List<TaskDependency> dependencies)
    {
        var scope = ControlTools.Has(fields.LocationOf("tool").Node.Value) ? Scope.Expressions : Scope.Secrets;
        var arguments = context.WithScope(scope, () => ReadArguments(fields, dependencies));
        var tool = ReadTool(fields, arguments);
        if (tool == ToolCatalog.Shell) ReadOutputFormat(fields, arguments);
        else fields.Reject(["output"], "goes with 'tasks' or a loop, and as 'output: json' with shell:exec: remove it.");
        return (tool, arguments);
    }

    // 'output: json' is accepted both on the task and in its arguments.
    private void ReadOutputFormat(ObjectFields fields, JsonObject arguments)
    {
        if ((fields.Text("output") ?? arguments["output"]?.ToString()) is not { } format) return;
        context.RequireFormat(DocumentFormat.ControlFlow);
        arguments["output"] = "json";
        if (!format.Equals("json", StringComparison.OrdinalIgnoreCase))
            context.Invalid(fields.LocationOf("output"), new Wording($"'output' cannot be '{DocumentPath.Shorten(format)}'.", "json"));
    }

    private JsonObject ReadArguments(ObjectFields fields, List<TaskDependency> dependencies)
    {
        if (!fields.TryGet("arguments", out var field)) return [];
        if (field.Kind != DocumentKind.Map)
        {
            context.Invalid(field, $"'arguments' must be an object, and this is {field.Node.Describe()}: name each argument.");
            return [];
        }
        return ReferenceScanner.Read(context, field, dependencies) as JsonObject ?? [];
    }

    private string ReadTool(ObjectFields fields, JsonObject arguments)
    {
        if (!fields.TryGet("tool", out var field))
            context.Invalid(fields.Location, $"This task has no 'tool': name one of {string.Join(", ", ToolCatalog.Names)}.");
        if (fields.Text("tool") is not { } tool) return "";
        if (IsForWorker(tool)) AcceptForWorker(fields, field, tool, arguments);
        else if (ToolCatalog.Find(tool) is not { } signature || signature.Level > context.Options.Level) RejectTool(field, tool);
        else if (tool == ToolCatalog.Shell && !context.Options.AllowShell)
            context.Report(DocumentErrorCode.PermissionDenied, field,
                "No reachable node runs shell:exec: start one with --allow-shell, or use another tool.");
        else CheckArguments(fields, signature, arguments);
        context.RequireFormat(ToolCatalog.Find(tool)?.Level ?? 0);
        return tool;
    }

    // A misspelled built-in tool must not count as a worker's tool, or the task would wait forever for a worker.
    private bool IsForWorker(string tool) =>
        WorkerTool.Is(tool) && (context.Options.IsStored || !ToolCatalog.IsMisspelled(tool) || context.Options.IsServed(tool));

    private void AcceptForWorker(ObjectFields fields, LocatedNode field, string tool, JsonObject arguments)
    {
        context.RequireFormat(DocumentFormat.Workers);
        if (context.Options.UnknownTools.TryGetValue(tool, out var message))
            context.Invalid(field, message, context.Options.MeantTools.GetValueOrDefault(tool, ""));
        else CheckBySchema(fields, tool, arguments);
    }

    private void CheckBySchema(ObjectFields fields, string tool, JsonObject arguments)
    {
        var location = fields.TryGet("arguments", out var argumentsField) ? argumentsField : fields.Location;
        if (location.Kind != DocumentKind.Map) return;
        var task = fields.TryGet("id", out var id) ? id.Node.Value : "";
        foreach (var error in context.Options.SchemaFaults(tool, arguments))
            context.Invalid(error.LocationIn(location), $"Task '{DocumentPath.Shorten(task)}', {tool}: {error.Message}", error.Suggestion);
    }

    private void RejectTool(LocatedNode field, string tool)
    {
        if (tool is ControlTools.Run or ControlTools.Wait)
            context.Invalid(field, $"{tool} is not written by hand: use 'run', 'foreach', 'tasks' or 'wait_for' in place of 'tool'.");
        else if (WorkerTool.IsMcp(tool))
            context.Invalid(field, $"'{DocumentPath.Shorten(tool)}' cannot be the tool of an MCP server: write mcp/SERVER:TOOL.");
        else
            context.Invalid(
                field, $"There is no tool '{DocumentPath.Shorten(tool)}'; there are {string.Join(", ", ToolCatalog.Names)}."
                + ToolCatalog.Near(tool));
    }

    private void CheckArguments(ObjectFields fields, ToolSignature signature, JsonObject arguments)
    {
        var hasArguments = fields.TryGet("arguments", out var field);
        if (hasArguments && field.Kind != DocumentKind.Map) return;
        signature.ConvertLiterals(arguments);
        if (!context.Options.IsStored) signature.Unquote(arguments);
        var errors = signature.Check(arguments, allowReferences: true);
        // Addresses are checked only at submission, because a stored document must stay readable.
        if (!context.Options.IsStored) errors = errors.Concat(signature.CheckAddresses(arguments));
        foreach (var error in errors)
            context.Invalid(hasArguments ? LocationOf(field, error) : fields.Location, error.Message, error.Suggestion);
    }

    private static LocatedNode LocationOf(LocatedNode arguments, ArgumentFault error)
    {
        if (error.Parameter is null) return arguments;
        var member = arguments.Node.Members.First(member => member.Name == error.Parameter);
        var location = error.Inner is null && member.Value.Kind != DocumentKind.List ? arguments.NameOf(member) : arguments.Member(member);
        if (error.Inner is null) return location;
        return location.Kind == DocumentKind.List
            ? location.Item(int.Parse(error.Inner, System.Globalization.CultureInfo.InvariantCulture))
            : location.Member(location.Node.Members.First(inner => inner.Name == error.Inner));
    }
}
