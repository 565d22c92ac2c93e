using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Expressions;

namespace Swim.Core.Runs.Control;

/// <content>
/// The part that looks up variables, such as the input, the loop item or a task's output. A variable that a child workflow doesn't define
/// is looked up at the parent's task that runs the child.
/// </content>
internal sealed partial class FlowValues
{
    private DocumentNode Find(ExpressionVariable variable, ValueScope scope) => Failure is not null ? Values.Null
        : FindHere(variable, scope) ?? (scope.Outer is { } outer ? Find(variable, outer) : Missing(scope));

    // The lookup has reached the outermost scope on this node. If that is a child workflow, its parent hasn't arrived yet.
    private DocumentNode Missing(ValueScope scope) => scope.Cells.Lineage is null ? Values.Null : Fail(FlowCodes.NotHereYet);

    private DocumentNode? FindHere(ExpressionVariable variable, ValueScope scope) =>
        (variable.Name, scope.Cells.Definition!.Group?.Kind) switch
        {
            (Variables.Run, _) => RunOf(scope),
            (Variables.Headers, _) when scope.Cells.Lineage is null =>
                JsonDocumentReader.Read(scope.Cells.Headers.Span).Root ?? Values.Map(),
            (Variables.Results, _) => Results(scope.Cells),
            (Variables.Group, _) => CountsOf(scope.Cells),
            (Variables.Input, null or GroupKind.Run) => InputOf(scope.Cells),
            (Variables.Error, null or GroupKind.Run) => ErrorOf(scope.Cells),
            (Variables.Undo, GroupKind.Undo) => UndoOf(scope.Cells.Lineage!),
            (Variables.Output or Variables.State, GroupKind.Undo) => OfEffect(variable, scope.Cells),
            _ when scope.Task is null => null,
            (Variables.Item, GroupKind.Each) => ItemOf(scope),
            (Variables.Index, GroupKind.Each) => Values.Of(scope.Element),
            (Variables.Output or Variables.State, _) => OfTask(variable, scope),
            _ => null,
        };

    private static DocumentNode UndoOf(Lineage undo) =>
        Values.Map(("key", Values.Of($"{undo.Key:x16}")), ("succeeded", Values.OfJson(undo.Covers == UndoFact.CoversSuccess)));

    // Within a compensation, returns the output of the task that is being compensated. The compensation's input is a list that contains
    // this output, or an empty list if the task didn't succeed.
    private DocumentNode? OfEffect(ExpressionVariable variable, WorkflowCells undo)
    {
        if (undo.Parent is not { } parent || parent.Definition!.WrittenIdOf(undo.Lineage!.Task) != variable.Task) return null;
        var input = InputOf(undo);
        if (input.Kind != DocumentKind.List) return DeepOutputOf(undo) ?? Fail(FlowCodes.UndoWithoutValues);
        // A handler that returned a workflow has no output of its own. The lookup continues at its task, which has that workflow's output.
        if (input.Items is [{ Kind: DocumentKind.Null }] && parent.ChildIdOf(undo.Lineage.Task) is not null) return null;
        if (input.Items is [var output]) return output;
        _lastRead = TaskState.Skipped;
        return Values.Null;
    }

    // An output at the maximum nesting depth can only be parsed without the list around it.
    private DocumentNode? DeepOutputOf(WorkflowCells undo) =>
        Failure is null && undo.BytesOf(undo.Submission!.Input) is { Length: > 2 } list ? JsonDocumentReader.Read(list.Span[1..^1]).Root : null;

    // Returns the state or output of a task. A task in a stage is stored in the stage's child workflow, so it is reached through the
    // stage's task.
    private DocumentNode? OfTask(ExpressionVariable variable, ValueScope scope)
    {
        var (cells, id) = (scope.Cells, variable.Task!);
        var body = cells.Definition!.Template ?? cells.Definition;
        var stage = body.StageOf(id);
        if ((stage ?? body.Find(id))?.Index + (scope.Element * cells.Definition.Width) is not { } task) return null;
        if (task == scope.Task && scope.Own is { } own) return own;
        var end = scope.Given.FirstOrDefault(given => given.Task == task, EndOf(cells, task));
        var state = stage is null ? end.State : StateInStage(cells, task, id) ?? end.State;
        if (variable.Name == Variables.State) return Values.Of(EnumName.Of(state));
        if (state == TaskState.Succeeded && end.State != state) return OfFailedStage(cells.ChildOf(task)!, id);
        var output = stage is null ? OutputOf(cells, end) : OutputOf(cells, end).At(id) ?? Values.Null;
        _lastRead = cells.Run!.Rules[task] == Ending.Failed ? TaskState.Failed : state == end.State ? state : TaskState.Skipped;
        return output;
    }

    // Cleanup tasks need the outputs of the tasks that did succeed in a failed stage.
    private DocumentNode OfFailedStage(WorkflowCells stage, string id)
    {
        _lastRead = TaskState.Succeeded;
        return OutputOf(stage, EndOf(stage, stage.Definition!.Find(id)!.Index));
    }

    private TaskState? StateInStage(WorkflowCells cells, int stage, string id)
    {
        if (cells.ChildOf(stage) is { Run: { } run } && run.Definition.Find(id) is { } task && run[task.Index].IsTerminal())
            return run[task.Index];
        if (cells.ChildIdOf(stage) is not null) Fail(FlowCodes.NotHereYet);
        return null;
    }

    private static GivenEnd EndOf(WorkflowCells cells, int task) => GivenEnd.Of(StaleInputs.Now(cells, cells.Run!, task));

    private DocumentNode OutputOf(WorkflowCells cells, GivenEnd end)
    {
        if (end.State != TaskState.Succeeded) return Values.Null;
        var result = cells.ResultsOf(end.Task).Select(RunPayloads.Result).FirstOrDefault(one => one.Hash == end.Hash);
        if (result is null || _reads.Read(cells, result.Output) is not { } value) return Fail(_reads.Failure ?? FlowCodes.NotHereYet);
        cells.Home!.Budget.Spend(CallBudget.OfItem);
        return result.NamesChild && WorkflowId.TryParse(value.At("child")?.Value, out var child) ? Results(cells.Child(child)) : value;
    }

    private DocumentNode InputOf(WorkflowCells cells) =>
        _reads.Read(cells, cells.Submission!.Input) ?? Fail(_reads.Failure ?? FlowCodes.NotHereYet);

    private DocumentNode ItemOf(ValueScope scope)
    {
        var source = scope.Cells.Lineage!.Source;
        var list = source == default ? InputOf(scope.Cells) : Results(scope.Cells.Relative(source));
        var item = scope.Element < list.Items.Count ? list.Items[scope.Element] : Values.Null;
        _lastRead = TaskState.Succeeded;
        return item;
    }

    private DocumentNode RunOf(ValueScope scope)
    {
        if (scope.Cells.Root is not { } root) return Fail(FlowCodes.NotHereYet);
        var scheduledMs = Timetables.TickOf(root.Submission!.Key) ?? root.Created.PhysicalMs;
        var local = ZoneOf(root) is { } zone ? LocalTimeFields.Of(scheduledMs, zone) : [];
        return Values.Map(
        [
            ("id", Values.Of(root.Id.ToString())), ("namespace", Values.Of(root.Submission.Namespace)),
            ("attempt", Values.Of(scope.Attempt)), ("round", Values.Of(scope.Round)),
            ("scheduled_time", Values.Of(MomentText.Of(scheduledMs))), .. local.Select(static one => (one.Name, Values.Of(one.Value))),
        ]);
    }

    // A scheduled run has no time zone if an older member was present when it started. Falling back to UTC would silently give a wrong
    // date.
    private static RunZone? ZoneOf(WorkflowCells root) => root.Find(CellKind.RunZone, default) is { } cell
        ? CellPayloads.Read(cell, RunZone.Read)
        : Timetables.IsKey(root.Submission!.Key) ? null : RunZone.Utc;

    private DocumentNode ErrorOf(WorkflowCells cells)
    {
        if (cells.Run!.FirstFailed() is { } task) return ErrorOf(cells, task);
        _lastRead = TaskState.Skipped;
        return Values.Null;
    }

    private static DocumentNode ErrorOf(WorkflowCells cells, int index)
    {
        var task = cells.Definition!.Tasks[index];
        var failure = cells.Run![index] == TaskState.Skipped ? FlowWords.WhySkipped(cells, task) : cells.StatusOf(index)!.Detail.Failure;
        return Values.Map(("task", Values.Of(task.Id)), ("code", Values.Of(failure.Code)), ("message", Values.Of(failure.Message)));
    }
}
