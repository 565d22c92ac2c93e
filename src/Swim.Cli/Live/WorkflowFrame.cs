using System.Globalization;
using Swim.Cli.Output;
using Swim.V1;
using Task = Swim.V1.Task;

namespace Swim.Cli.Live;

/// <summary>The inputs for rendering a frame, other than the workflow itself.</summary>
/// <param name="Size">The terminal's size. A frame leaves one column and one row free for the cursor.</param>
/// <param name="Glyphs">The symbols to draw with.</param>
/// <param name="NowUnixMs">The current time, for the spinner and the elapsed time of running tasks.</param>
/// <param name="NameOf">Returns a node's name for its ID.</param>
public sealed record FrameContext(ScreenSize Size, Glyphs Glyphs, long NowUnixMs, Func<string, string> NameOf);

/// <summary>
/// Renders one frame of the live view of a workflow: a title, the task tree and a progress bar. The result depends only on the workflow and
/// the <c>FrameContext</c>. If the tree is taller than the terminal, only the most relevant tasks are listed, and the rest are counted.
/// </summary>
public static class WorkflowFrame
{
    private const int DetailMin = 12;
    private const int DependenciesShownMax = 3;
    private const int BarMax = 30;

    /// <summary>
    /// Returns the lines for a running workflow: at least one line, and fewer than the terminal's rows if it has more than one.
    /// </summary>
    public static IReadOnlyList<StyledLine> Render(Workflow workflow, FrameContext context)
    {
        var rows = Math.Max(1, context.Size.Rows - 1);
        var bar = ProgressLine(workflow, context);
        if (rows < 3) return rows == 1 ? [bar] : [Title(workflow, context), bar];
        var available = rows - 2;
        return [Title(workflow, context), .. workflow.Tasks.Count <= available
            ? Tree(workflow, context)
            : MostRelevantTasks(workflow, context, available), bar];
    }

    /// <summary>Returns the lines for a finished workflow: the title and the whole tree, regardless of the terminal's height.</summary>
    public static IReadOnlyList<StyledLine> RenderFinal(Workflow workflow, FrameContext context) =>
        [Title(workflow, context), .. Tree(workflow, context)];

    private static StyledLine Title(Workflow workflow, FrameContext context)
    {
        var (symbol, tint) = context.Glyphs.Of(workflow.State, context.NowUnixMs);
        var columns = context.Size.Columns - 1;
        var end = workflow.FinishedUnixMs == 0 ? context.NowUnixMs : workflow.FinishedUnixMs;
        return new StyledLine()
            .Add($"{symbol} ", tint)
            .Add(TextWidth.Truncate(Printable.Line(workflow.Name), Math.Max(8, columns / 2), context.Glyphs.Ellipsis))
            .AddIfFits($"  {ShortId.OfWorkflow(workflow.WorkflowId)}", columns, Tint.Dim)
            .AddIfFits($"  {EnumText.Of(workflow.State)}", columns, tint)
            .AddIfFits($"  {Elapsed.Text(end - workflow.CreatedUnixMs)}", columns, Tint.Dim);
    }

    private static IEnumerable<StyledLine> Tree(Workflow workflow, FrameContext context) =>
        Lines(TaskTree.Build(workflow.Tasks).Select(row => (row.Task, TreePrefix(row, context), OtherDependencies(row, context.Glyphs))),
            context);

    // Selects running tasks first, then failed, pending and finished tasks. The selected tasks are listed in the document's order.
    private static IEnumerable<StyledLine> MostRelevantTasks(Workflow workflow, FrameContext context, int available)
    {
        var chosen = workflow.Tasks.Index().OrderBy(static task => DisplayPriority(task.Item.State)).ThenBy(static task => task.Index)
            .Take(available - 1)
            .OrderBy(static task => task.Index).ToList();
        var kept = chosen.Select(static task => task.Index).ToHashSet();
        var rest = workflow.Tasks.Index().Where(task => !kept.Contains(task.Index)).GroupBy(static task => task.Item.State)
            .OrderBy(static group => group.Key)
            .Select(static group => Invariant($"{group.Count()} {EnumText.Of(group.Key)}"));
        return Lines(chosen.Select(static task => (task.Item, "", "")), context)
            .Append(new StyledLine().Add(
                Invariant($"{context.Glyphs.Ellipsis} {workflow.Tasks.Count - kept.Count} more: {string.Join(", ", rest)}"), Tint.Dim));
    }

    private static int DisplayPriority(TaskState state) => state switch
    {
        TaskState.Running or TaskState.RetryWait => 0,
        TaskState.Claimed => 1,
        TaskState.Failed => 2,
        TaskState.Pending => 3,
        _ => 4,
    };

    private static IEnumerable<StyledLine> Lines(
        IEnumerable<(Task Task, string TreePrefix, string OtherDependencies)> tasks, FrameContext context)
    {
        var rows = tasks
            .Select(row => new Row(row.Task, row.TreePrefix, row.OtherDependencies, NodeOf(row.Task, context), row.Task.Attempt == 0
                ? ""
                : Invariant($"#{row.Task.Attempt}"))).ToList();
        if (rows.Count == 0) return [];
        var columns = Columns.For(rows, context.Size.Columns - 1);
        return rows.Select(row => Line(row, columns, context));
    }

    private static StyledLine Line(Row row, Columns columns, FrameContext context)
    {
        var (symbol, tint) = context.Glyphs.Of(row.Task.State, context.NowUnixMs);
        var ellipsis = context.Glyphs.Ellipsis;
        var line = new StyledLine().Add(row.TreePrefix, Tint.Dim).Add($"{symbol} ", tint);
        line.Add(TextWidth.Truncate(Printable.Line(row.Task.Id), Math.Max(1, columns.Name - line.Width), ellipsis));
        line.Add(TextWidth.Truncate(row.OtherDependencies, Math.Max(0, columns.Name - line.Width), ellipsis), Tint.Dim).PadTo(columns.Name);
        if (columns.Node > 0)
            line.Add("  ").Add(TextWidth.Truncate(row.Node, columns.Node, ellipsis), Tint.Dim).PadTo(columns.Name + 2 + columns.Node);
        if (columns.Attempt > 0) line.Add("  ").Add(row.Attempt.PadRight(columns.Attempt), row.Task.Attempt > 1 ? Tint.Warn : Tint.Dim);
        if (columns.Time > 0) line.Add("  ").Add(TimeOf(row.Task, context.NowUnixMs).PadLeft(columns.Time));
        var available = context.Size.Columns - 1 - line.Width - 2;
        return Detail(row.Task) is { Length: > 0 } detail && available >= DetailMin
            ? line.Add("  ").Add(TextWidth.Truncate(detail, available, ellipsis), tint)
            : line;
    }

    private readonly record struct Row(Task Task, string TreePrefix, string OtherDependencies, string Node, string Attempt);

    // The width of each column, or 0 if the column is hidden. A narrow terminal hides the node first, then the attempt, and then the time.
    private readonly record struct Columns(int Name, int Node, int Attempt, int Time)
    {
        private const int TimeWidth = 8;

        public static Columns For(List<Row> rows, int total)
        {
            var name = Math.Min(
                rows.Max(static row => TextWidth.Of(row.TreePrefix) + 2 + TextWidth.Of(row.Task.Id) + TextWidth.Of(row.OtherDependencies)),
                Math.Max(16, total / 2));
            var node = Math.Min(rows.Max(static row => TextWidth.Of(row.Node)), Math.Max(8, total / 5));
            var attempt = rows.Max(static row => row.Attempt.Length);
            var time = total >= name + 2 + TimeWidth ? TimeWidth : 0;
            if (total < name + 2 + attempt + 2 + time) attempt = 0;
            if (total < name + 2 + node + 2 + attempt + 2 + time) node = 0;
            return new Columns(name, node, attempt, time);
        }
    }

    // Returns the tree lines to the left of a task. A very deep tree shows only the innermost levels, in at most a third of the width.
    private static string TreePrefix(TaskRow row, FrameContext context)
    {
        var levelsMax = Math.Max(1, context.Size.Columns / 3 / 3);
        var innermost = row.Branches.Skip(Math.Max(0, row.Branches.Count - levelsMax)).ToList();
        return string.Concat(innermost.Select((isLast, i) => i == innermost.Count - 1
            ? isLast ? context.Glyphs.Last : context.Glyphs.Fork
            : isLast ? "   " : context.Glyphs.Bar));
    }

    private static string OtherDependencies(TaskRow row, Glyphs glyphs) => row.OtherDependencies.Count == 0 ? "" :
        $" {glyphs.After} {string.Join(", ", row.OtherDependencies.Take(DependenciesShownMax).Select(static id => Printable.Line(id)))}"
        + (row.OtherDependencies.Count > DependenciesShownMax ? Invariant($" +{row.OtherDependencies.Count - DependenciesShownMax}") : "");

    private static string NodeOf(Task task, FrameContext context) =>
        task.Executor.Length == 0 ? "" : Printable.Line(context.NameOf(task.Executor));

    private static string TimeOf(Task task, long nowUnixMs) => (task.StartedUnixMs, task.FinishedUnixMs, task.State) switch
    {
        (0, _, _) => "",
        (var started, > 0 and var finished, _) => Elapsed.Text(finished - started),
        (var started, _, TaskState.Running) => Elapsed.Text(nowUnixMs - started),
        _ => "",
    };

    private static string Detail(Task task) => (task.State, task.Error) switch
    {
        (TaskState.Failed or TaskState.RetryWait, { } error) => Printable.Line($"{error.Code}: {error.Message}"),
        (TaskState.RetryWait or TaskState.Cancelled or TaskState.Skipped, _) => EnumText.Of(task.State),
        _ => ProgressText.Of(task),
    };

    private static StyledLine ProgressLine(Workflow workflow, FrameContext context)
    {
        var (done, total) = (workflow.Tasks.Count(static task => IsDone(task.State)), workflow.Tasks.Count);
        var failed = workflow.Tasks.Count(static task => task.State == TaskState.Failed);
        var columns = context.Size.Columns - 1;
        var width = Math.Clamp(columns / 3, 1, BarMax);
        var full = total == 0 ? width : (int)((long)width * done / total);
        return new StyledLine()
            .Add(new string(context.Glyphs.Full, full), failed > 0 ? Tint.Bad : Tint.Good)
            .Add(new string(context.Glyphs.Empty, width - full), Tint.Dim)
            .AddIfFits(Invariant($" {done}/{total}"), columns)
            .AddIfFits(failed == 0 ? "" : Invariant($"  {failed} failed"), columns, Tint.Bad)
            .AddIfFits(FormatCount(workflow, TaskState.Running, "running"), columns, Tint.Busy)
            .AddIfFits(FormatCount(workflow, TaskState.RetryWait, "waiting to retry"), columns, Tint.Warn);
    }

    private static string FormatCount(Workflow workflow, TaskState state, string label) =>
        workflow.Tasks.Count(task => task.State == state) is > 0 and var count ? Invariant($"  {count} {label}") : "";

    private static bool IsDone(TaskState state) =>
        state is TaskState.Succeeded or TaskState.Failed or TaskState.Cancelled or TaskState.Skipped;

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
