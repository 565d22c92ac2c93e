using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows.Reading;

/// <summary>Reads one element of <c>tasks</c>; all faults go to the context, and the draft is used only if there are none.</summary>
internal sealed class TaskReader(ReadingContext context, RetryDraft defaults, Scheduling scheduling)
{
    private static readonly string[] Fields =
    [
        "id", "tool", "arguments", "depends_on", "retry", "timeout_ms", "at_most_once", "strict_fencing", .. SchedulingReader.Fields,
        "concurrency", "rate", "capabilities", "when",
    ];

    public TaskDraft? Read(PlacedNode place)
    {
        if (ObjectFields.Of(context, place, "A task", Fields) is not { } fields) return null;
        var waits = new List<TaskWait>();
        var id = ReadId(fields, out var idPlace);
        var arguments = ReadArguments(fields, waits);
        var need = ReadNeed(fields, ReadTool(fields, arguments));
        ReadDependsOn(fields, waits);
        fields.OnlyDefault("when", null);
        var draft = new TaskDraft(
            id, place, idPlace, need, arguments, waits, ReadRetry(fields, need), ReadTimeout(fields, need),
            fields.Boolean("at_most_once") ?? false, fields.Boolean("strict_fencing") ?? false);
        return draft with { Scheduling = new SchedulingReader(context, waits).OfTask(fields, scheduling, draft) };
    }

    private string? ReadId(ObjectFields fields, out PlacedNode place)
    {
        place = fields.TryGet("id", out var field) ? field : fields.Place;
        if (place.Node == fields.Place.Node) context.Invalid(place, $"This task has no 'id': give it one of {TaskId.Rule}.");
        if (fields.Text("id") is not { } id) return null;
        if (TaskId.IsValid(id)) return id;
        context.Invalid(place, $"'{DocumentPath.Shorten(id)}' cannot be a task id: use {TaskId.Rule}.");
        return null;
    }

    private JsonObject ReadArguments(ObjectFields fields, List<TaskWait> waits)
    {
        if (!fields.TryGet("arguments", out var field)) return [];
        if (field.Kind != DocumentKind.Map)
        {
            context.Invalid(field, $"'arguments' must be an object, and this is {field.Node.Describe()}: name each argument.");
            return [];
        }
        return ReferenceScan.Read(context, field, waits) as JsonObject ?? [];
    }

    private string ReadTool(ObjectFields fields, JsonObject arguments)
    {
        if (!fields.TryGet("tool", out var field)) context.Invalid(fields.Place, $"This task has no 'tool': name one of {string.Join(", ", ToolCatalog.Names)}.");
        if (fields.Text("tool") is not { } tool) return "";
        if (IsForWorker(tool)) AcceptForWorker(fields, field, tool, arguments);
        else if (ToolCatalog.Find(tool) is not { } signature || signature.Level > context.Options.Level) RefuseTool(field, tool);
        else if (tool == ToolCatalog.Shell && !context.Options.AllowShell)
            context.Report(DocumentErrorCode.PermissionDenied, field, "No reachable node runs shell:exec: start one with --allow-shell, or use another tool.");
        else CheckArguments(fields, signature, arguments);
        context.Need(ToolCatalog.Find(tool)?.Level ?? 0);
        return tool;
    }

    // A misspelt tool of the nodes would wait for a worker that never comes.
    private bool IsForWorker(string tool) => WorkerTool.Is(tool) && context.Options.Level >= WorkerTool.Level
        && (context.Options.IsStored || !ToolCatalog.IsMisspelt(tool) || context.Options.IsServed(tool));

    private void AcceptForWorker(ObjectFields fields, PlacedNode field, string tool, JsonObject arguments)
    {
        context.Need(WorkerTool.Level);
        if (context.Options.UnknownTools.TryGetValue(tool, out var message)) context.Invalid(field, message);
        else CheckBySchema(fields, tool, arguments);
    }

    private void CheckBySchema(ObjectFields fields, string tool, JsonObject arguments)
    {
        var place = fields.TryGet("arguments", out var given) ? given : fields.Place;
        if (place.Kind != DocumentKind.Map) return;
        var task = fields.TryGet("id", out var id) ? id.Node.Value : "";
        foreach (var fault in context.Options.SchemaFaults(tool, arguments))
            context.Invalid(fault.PlaceIn(place), $"Task '{DocumentPath.Shorten(task)}', {tool}: {fault.Message}");
    }

    private TaskNeed ReadNeed(ObjectFields fields, string tool)
    {
        var need = new TaskNeed(tool, fields.Capabilities("capabilities") ?? "");
        if (need.Capabilities.Length > 0) context.Need(Scheduling.Level);
        return need;
    }

    private void RefuseTool(PlacedNode field, string tool)
    {
        if (WorkerTool.IsMcp(tool))
            context.Invalid(field, $"'{DocumentPath.Shorten(tool)}' cannot be the tool of an MCP server: write mcp/SERVER:TOOL.");
        else
            context.Invalid(field, $"There is no tool '{DocumentPath.Shorten(tool)}'; there are {string.Join(", ", ToolCatalog.Names)}.{ToolCatalog.Suggest(tool)}");
    }

    private void CheckArguments(ObjectFields fields, ToolSignature signature, JsonObject arguments)
    {
        var given = fields.TryGet("arguments", out var field);
        if (given && field.Kind != DocumentKind.Map) return;
        signature.ConvertLiterals(arguments);
        var faults = signature.Check(arguments, allowReferences: true);
        // A document that was accepted is run, whatever its addresses are.
        if (!context.Options.IsStored) faults = faults.Concat(signature.CheckAddresses(arguments));
        foreach (var fault in faults)
            context.Invalid(given ? PlaceOf(field, fault) : fields.Place, fault.Message);
    }

    private static PlacedNode PlaceOf(PlacedNode arguments, ArgumentFault fault)
    {
        if (fault.Parameter is null) return arguments;
        var member = arguments.Node.Members.First(member => member.Name == fault.Parameter);
        var place = fault.Inner is null && member.Value.Kind != DocumentKind.List ? arguments.NameOf(member) : arguments.Member(member);
        if (fault.Inner is null) return place;
        return place.Kind == DocumentKind.List
            ? place.Item(int.Parse(fault.Inner, System.Globalization.CultureInfo.InvariantCulture))
            : place.Member(place.Node.Members.First(inner => inner.Name == fault.Inner));
    }

    private void ReadDependsOn(ObjectFields fields, List<TaskWait> waits)
    {
        if (!fields.TryGet("depends_on", out var field)) return;
        if (field.Kind != DocumentKind.List)
        {
            context.Invalid(field, $"'depends_on' must be a list of task ids, and this is {field.Node.Describe()}: put it in brackets.");
            return;
        }
        for (var i = 0; i < field.Node.Items.Count && !context.IsFull; i++)
        {
            var item = field.Item(i);
            if (item.Kind == DocumentKind.Text) waits.Add(new TaskWait(item.Node.Value, item, IsReference: false));
            else context.Invalid(item, $"'depends_on' holds task ids, and this is {item.Node.Describe()}: put the id in quotes.");
        }
    }

    private RetryPolicy ReadRetry(ObjectFields fields, TaskNeed need)
    {
        var inherited = need.IsForWorker ? defaults with { MaxAttempts = defaults.MaxAttempts ?? 0 } : defaults;
        return fields.TryGet("retry", out var field) ? RetryReader.ReadRetry(context, field, inherited) : default(RetryDraft).Over(inherited);
    }

    private static TimeSpan ReadTimeout(ObjectFields fields, TaskNeed need) =>
        fields.Milliseconds("timeout_ms", 1, WorkflowLimits.TimeoutMax) ?? WorkflowDefaults.TimeoutOf(need);
}
