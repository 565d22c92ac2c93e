using System.Globalization;
using System.Text.Json;
using Swim.Client;
using Swim.Node.Drawing;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>
/// Formats a workflow as text for <c>swim get</c> and <c>swim run</c>: one line for each task, followed by the outcome and the output.
/// </summary>
public static class WorkflowText
{
    private const int MessageShownMax = 200;
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Writes the workflow. <paramref name="nameOf"/> returns the name for a node ID.</summary>
    public static void Write(TextWriter writer, Workflow workflow, Func<string, string> nameOf) =>
        Write(writer, workflow, nameOf, isWide: false);

    /// <summary>
    /// Writes the workflow. Wide output adds the arguments, the job key and the activity, and hides the tasks that the client generated.
    /// </summary>
    internal static void Write(TextWriter writer, Workflow workflow, Func<string, string> nameOf, bool isWide)
    {
        var arguments = isWide && workflow.InputSummary.Length > 0 ? $"({workflow.InputSummary})" : "";
        writer.WriteLine(Printable.Line($"workflow {workflow.WorkflowId}  {workflow.Name}{arguments}"));
        if (isWide) WriteKeyAndActivity(writer, workflow);
        if (workflow.SubmittedBy.Length > 0) writer.WriteLine(Printable.Line($"submitted by {workflow.SubmittedBy}"));
        if (workflow.CancelledBy.Length > 0) writer.WriteLine(Printable.Line($"cancelled by {workflow.CancelledBy}"));
        if (workflow.ParentId.Length > 0) writer.WriteLine(Printable.Line($"child of {workflow.ParentId}"));
        ChainText.WriteEarlier(writer, workflow.Chain);
        var labels = string.Join(", ", workflow.Labels.Select(static label => $"{label.Key}={label.Value}"));
        if (labels.Length > 0) writer.WriteLine(Printable.Line($"labels {labels}"));
        var tasks = isWide ? AuthoredTasks.Of(workflow.Tasks) : workflow.Tasks;
        if (workflow.Method?.Status is null) WriteTasks(writer, tasks, nameOf);
        else MethodText.Write(writer, workflow);
        if (workflow.Merges is { } merges) MergesText.Write(writer, merges, nameOf);
        WriteOutcome(writer, workflow, tasks);
    }

    /// <summary>Writes a task's output. If it has none, writes its state and what its attempts printed.</summary>
    public static void WriteTask(TextWriter writer, V1.Task task)
    {
        if (task.OutputJson.Length > 0) writer.WriteLine(FormatValue(task.OutputJson));
        else
        {
            writer.WriteLine(Printable.Line($"{task.Id} is {EnumText.Of(task.State)} and has no output. {DescribeStatus(task)}".TrimEnd()));
            AttemptsText.WriteAll(writer, task);
        }
    }

    /// <summary>Writes the arguments of a task, or the input of a workflow.</summary>
    public static void WriteInput(TextWriter writer, GetInputResponse input) => writer.WriteLine(
        input.ArgumentsJson + input.InputJson is { Length: > 0 } json ? FormatValue(json) : "The workflow has no input.");

    /// <summary>Writes a line for each header.</summary>
    public static void WriteHeaders(TextWriter writer, GetInputResponse input)
    {
        foreach (var (name, value) in input.Headers.OrderBy(static header => header.Key, StringComparer.Ordinal))
            writer.WriteLine(Printable.Line($"header {name}={value}"));
    }

    /// <summary>Writes what the failed tasks printed, the workflow's overall state, and its output.</summary>
    public static void WriteOutcome(TextWriter writer, Workflow workflow) => WriteOutcome(writer, workflow, workflow.Tasks);

    private static void WriteTasks(TextWriter writer, IReadOnlyList<V1.Task> tasks, Func<string, string> nameOf)
    {
        var table = new TextTable("TASK", "STATE", "NODE", "ATTEMPT", "TIME", "");
        foreach (var task in tasks)
        {
            var attempt = task.Attempt == 0 ? "-" : task.Attempt.ToString(CultureInfo.InvariantCulture);
            var node = task.Executor.Length == 0 ? "-" : nameOf(task.Executor);
            table.Add(task.Id, EnumText.Of(task.State), node, attempt, FormatDuration(task.StartedUnixMs, task.FinishedUnixMs),
                DescribeStatus(task));
        }

        table.WriteTo(writer);
    }

    private static void WriteKeyAndActivity(TextWriter writer, Workflow workflow)
    {
        if (workflow.Key.Length > 0) writer.WriteLine(Printable.Line($"key {workflow.Key}"));
        var due = workflow.DueUnixMs == 0 ? "" : $", due {UtcTimestamp.Text(workflow.DueUnixMs)}";
        if (workflow.Activity != WorkflowActivity.Unspecified) writer.WriteLine($"activity {EnumText.Of(workflow.Activity)}{due}");
    }

    private static void WriteOutcome(TextWriter writer, Workflow workflow, IReadOnlyList<V1.Task> countedTasks)
    {
        AttemptsText.WriteFailedTaskOutput(writer, workflow);
        foreach (var task in workflow.Tasks.Where(static task => task.ChildId.Length > 0))
            writer.WriteLine(Printable.Line($"inside {task.Id}: swim get {task.ChildId}{ShellText.NamespaceOption(workflow.Namespace)}"));
        RollbackText.Write(writer, workflow);
        writer.WriteLine(DescribeOutcome(workflow, countedTasks));
        ChainText.WriteLater(writer, workflow.Chain, "get", workflow.Namespace);
        var reason = workflow.ParentId.Length > 0 ? "its parent follows" : "has the same idempotency key";
        if (workflow.SupersededBy.Length > 0) writer.WriteLine($"superseded by {Printable.Line(workflow.SupersededBy)}, which {reason}");
        if (workflow.OutputJson.Length > 0) writer.WriteLine(FormatValue(workflow.OutputJson));
        if (workflow.OutputError.Length > 0) writer.WriteLine(Printable.Line($"no output: {workflow.OutputError}"));
    }

    private static string DescribeOutcome(Workflow workflow, IReadOnlyList<V1.Task> countedTasks)
    {
        var time = workflow.Paused ? ", paused"
            : workflow.FinishedUnixMs == 0 ? "" : $" in {FormatDuration(workflow.CreatedUnixMs, workflow.FinishedUnixMs)}";
        var layers = workflow.Layers == 1 ? "1 layer" : string.Create(CultureInfo.InvariantCulture, $"{workflow.Layers} layers");
        var counts = workflow.Method?.Status is { } status ? MethodText.CountsOf(status) : $"{CountByState(countedTasks)}, {layers}";
        return $"{EnumText.Of(workflow.State)}{time}: {counts}, durable {EnumText.Of(workflow.Durable)}";
    }

    private static string CountByState(IReadOnlyList<V1.Task> tasks) => string.Join(", ", tasks
        .GroupBy(task => task.State)
        .OrderBy(group => group.Key)
        .Select(group => string.Create(CultureInfo.InvariantCulture, $"{group.Count()} {EnumText.Of(group.Key)}")));

    // A string is shown without quotes or escapes, as its author intended. Any other value is shown as indented JSON.
    private static string FormatValue(string json)
    {
        try
        {
            using var output = JsonDocument.Parse(json);
            return Printable.Lines(output.RootElement.ValueKind == JsonValueKind.String
                ? output.RootElement.GetString()!.TrimEnd('\n')
                : JsonSerializer.Serialize(output.RootElement, Indented));
        }
        catch (JsonException)
        {
            return Printable.Lines(json); // Invalid JSON is shown as the node sent it.
        }
    }

    private static string DescribeStatus(V1.Task task) =>
        task.Error is { } error ? Printable.Line($"{error.Code}: {error.Message}", MessageShownMax)
        : task.StaleInputs.Count > 0 ? Printable.Line($"used replaced results: {string.Join(", ", task.StaleInputs)}", MessageShownMax)
        : ProgressText.Of(task);

    private static string FormatDuration(long startedMs, long finishedMs) =>
        startedMs == 0 || finishedMs == 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, finishedMs - startedMs)} ms");
}
