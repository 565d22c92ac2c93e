using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>run</c> field, which runs another document as a child workflow. The other document is either inline or referenced by
/// its path. It is read in a separate context, because it can see only the <c>input</c> that it is given.
/// </summary>
internal sealed class RunReader(ReadingContext context, TaskDefaults defaults)
{
    public TaskDraft Read(TaskDraft task, ObjectFields fields, List<TaskDependency> dependencies)
    {
        var (location, arguments) = (fields.LocationOf("run"), new JsonObject());
        if (fields.TryGet("input", out var input))
            arguments["input"] = context.WithScope(Scope.Expressions, () => ReferenceScanner.Read(context, input, dependencies));
        var timeout = fields.Timeout();
        if (!GroupReader.MayNest(context, location) || ReadBody(location, fields.Has("input")) is not { } body) return task;
        if (body.Consistency > context.Consistency)
            context.Invalid(
                location, "A child has its parent's consistency, and this one needs 'majority': set that in the outermost document.");
        return task with { Arguments = arguments, Flow = new TaskFlow { Body = body with { Timeout = timeout ?? body.Timeout } } };
    }

    private WorkflowDefinition? ReadBody(LocatedNode location, bool hasInput)
    {
        var isFile = location.Kind == DocumentKind.Text;
        var inner = new ReadingContext(context.Options with { Input = hasInput ? null : new RunInput(false, null) })
        {
            Caller = context,
            Budget = context.Budget,
            Depth = context.Depth + 1,
            File = isFile ? IncludedPath.Of(context.File, location.Node.Value) : context.File,
            Consistency = context.Consistency,
        };
        var inherited = SchedulingSettings.Default with { Priority = defaults.Scheduling.Priority };
        var root = isFile ? Load(location, inner) : location;
        var body = root is null ? null : WorkflowReader.ReadWorkflow(inner, root.Value, null, GroupKind.Run, inherited);
        context.RequireFormat(inner.Format);

        // An error in another file is reported at the 'run' field, with its own location in the message.
        foreach (var error in inner.Errors)
        {
            var inFile =
                error with { Message = $"In {inner.File}, {error}", Line = location.Line, Column = location.Column, Path = location.Path };
            context.Report(isFile ? inFile : error);
        }

        return body;
    }

    private LocatedNode? Load(LocatedNode location, ReadingContext inner)
    {
        if (inner.File.Length > 0 && context.IsReading(inner.File))
        {
            context.Invalid(
                location, $"This leads back to '{DocumentPath.Shorten(inner.File)}'. A document cannot run itself: use 'until'.");
            return null;
        }

        if (context.Options.Documents(inner.File) is not { } reading)
        {
            context.Invalid(
                location, $"'run' names another workflow document, and there is no '{DocumentPath.Shorten(inner.File)}': check the "
                + $"path, or send it in 'documents'.{FieldNameHints.ShellHint}");
            return null;
        }

        if (reading.TryGet(out var root, out var error)) return new LocatedNode(root, "$");
        inner.Report(error);
        return null;
    }
}
