using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <content>
/// The part that looks up variables, such as the input, the loop item or a task's output. A variable that a child workflow doesn't define
/// is looked up at the parent's task that runs the child. An undo is a child workflow that runs a compensation.
/// </content>
internal sealed partial class FlowValueResolver
{
    private DocumentNode FindVariable(ExpressionVariable variable, ValueScope scope) => Failure is not null ? ValueNodes.Null
        : FindInScope(variable, scope) ?? (scope.Outer is { } outer ? FindVariable(variable, outer) : ResolveMissing(scope));

    // The lookup has reached the outermost scope on this node. If that is a child workflow, its parent hasn't arrived yet.
    private DocumentNode ResolveMissing(ValueScope scope) => scope.Cells.Lineage is null ? ValueNodes.Null : Fail(FlowCodes.NotHereYet);

    private DocumentNode? FindInScope(ExpressionVariable variable, ValueScope scope) =>
        (variable.Name, scope.Cells.Definition!.Group?.Kind) switch
        {
            (Variables.Run, _) => RunVariableOf(scope),
            (Variables.Headers, _) when scope.Cells.Lineage is null || scope.Cells.HasOwnHeaders =>
                JsonDocumentReader.Read(scope.Cells.Headers.Span).Root ?? ValueNodes.Map(),
            (Variables.Results, _) => Results(scope.Cells),
            (Variables.Group, _) => CountsOf(scope.Cells),
            (Variables.Input, null or GroupKind.Run) => InputOf(scope.Cells),
            (Variables.Error, null or GroupKind.Run) => ErrorOf(scope.Cells),
            (Variables.Undo, GroupKind.Undo) => UndoVariableOf(scope.Cells.Lineage!),
            (Variables.Output or Variables.State, GroupKind.Undo) => CompensatedOutputOf(variable, scope.Cells),
            _ when scope.Task is null => null,
            (Variables.Item, GroupKind.Each) => ItemOf(scope),
            (Variables.Index, GroupKind.Each) => ValueNodes.Of(scope.Element),
            (Variables.Output or Variables.State, _) => TaskVariableOf(variable, scope),
            _ => null,
        };

    private static DocumentNode UndoVariableOf(Lineage undo) =>
        ValueNodes.Map(("key", ValueNodes.Of($"{undo.Key:x16}")), ("succeeded", ValueNodes.OfJson(undo.Covers == UndoFact.CoversSuccess)));

    // Within a compensation, returns the output of the task that is being compensated. The compensation's input is a list that contains
    // this output, or an empty list if the task didn't succeed.
    private DocumentNode? CompensatedOutputOf(ExpressionVariable variable, WorkflowCells undo)
    {
        if (undo.Parent is not { } parent || parent.Definition!.WrittenIdOf(undo.Lineage!.Task) != variable.Task) return null;
        var input = InputOf(undo);
        if (input.Kind != DocumentKind.List) return DeepOutputOf(undo) ?? Fail(FlowCodes.UndoWithoutValues);
        // A handler that returned a workflow has no output of its own. The lookup continues at its task, which has that workflow's output.
        if (input.Items is [{ Kind: DocumentKind.Null }] && parent.ChildIdOf(undo.Lineage.Task) is not null) return null;
        if (input.Items is [var output]) return output;
        _lastReadState = TaskState.Skipped;
        return ValueNodes.Null;
    }

    // An output at the maximum nesting depth can only be parsed without the list around it.
    private DocumentNode? DeepOutputOf(WorkflowCells undo) =>
        Failure is null && undo.BytesOf(undo.Submission!.Input) is { Length: > 2 } list
            ? JsonDocumentReader.Read(list.Span[1..^1]).Root
            : null;

    // Returns the state or output of a task. A task in a stage is stored in the stage's child workflow, so it is reached through the
    // stage's task.
    private DocumentNode? TaskVariableOf(ExpressionVariable variable, ValueScope scope)
    {
        var (cells, id) = (scope.Cells, variable.Task!);
        var body = cells.Definition!.Template ?? cells.Definition;
        var stage = body.StageOf(id);

        // A loop repeats its body for each element, so the index is offset to the current element's copy of the task.
        if ((stage ?? body.Find(id))?.Index + (scope.Element * cells.Definition.TasksPerElement) is not { } task) return null;
        if (task == scope.Task && scope.OwnOutput is { } ownOutput) return ownOutput;

        // The outcome that was recorded when the attempt started takes precedence over the current one.
        var outcome = scope.Given.FirstOrDefault(given => given.Task == task, CurrentOutcomeOf(cells, task));
        var state = stage is null ? outcome.State : StateInStage(cells, task, id) ?? outcome.State;
        if (variable.Name == Variables.State) return ValueNodes.Of(EnumName.Of(state));
        if (state == TaskState.Succeeded && outcome.State != state) return OutputInFailedStage(cells.ChildOf(task)!, id);
        var output = stage is null ? OutputOf(cells, outcome) : OutputOf(cells, outcome).At(id) ?? ValueNodes.Null;
        _lastReadState = cells.Run!.Rules[task] == FlowOutcome.Failed
            ? TaskState.Failed
            : state == outcome.State ? state : TaskState.Skipped;
        return output;
    }

    // Cleanup tasks need the outputs of the tasks that did succeed in a failed stage.
    private DocumentNode OutputInFailedStage(WorkflowCells stage, string id)
    {
        _lastReadState = TaskState.Succeeded;
        return OutputOf(stage, CurrentOutcomeOf(stage, stage.Definition!.Find(id)!.Index));
    }

    private TaskState? StateInStage(WorkflowCells cells, int stage, string id)
    {
        if (cells.ChildOf(stage) is { Run: { } run } && run.Definition.Find(id) is { } task && run[task.Index].IsTerminal())
            return run[task.Index];
        if (cells.ChildIdOf(stage) is not null) Fail(FlowCodes.NotHereYet);
        return null;
    }

    private static DependencyOutcome CurrentOutcomeOf(WorkflowCells cells, int task) =>
        DependencyOutcome.Of(StaleInputs.CurrentOutcomeOf(cells, cells.Run!, task));

    private DocumentNode OutputOf(WorkflowCells cells, DependencyOutcome outcome)
    {
        if (outcome.State != TaskState.Succeeded) return ValueNodes.Null;
        var result = cells.ResultsOf(outcome.Task).Select(RunPayloads.Result).FirstOrDefault(candidate => candidate.Hash == outcome.Hash);
        if (result is null || _reader.Read(cells, result.Output) is not { } value) return Fail(_reader.Failure ?? FlowCodes.NotHereYet);
        cells.OwningBucket!.Budget.Spend(TurnBudget.ItemCost);
        return result.RefersToChild && WorkflowId.TryParse(value.At("child")?.Value, out var child) ? Results(cells.Child(child)) : value;
    }

    private DocumentNode InputOf(WorkflowCells cells) =>
        _reader.Read(cells, cells.Submission!.Input) ?? Fail(_reader.Failure ?? FlowCodes.NotHereYet);

    private DocumentNode ItemOf(ValueScope scope)
    {
        // If the loop iterates over the results of another child, `Source` is that child. Otherwise the list is the loop's input.
        var source = scope.Cells.Lineage!.Source;
        var list = source == default ? InputOf(scope.Cells) : Results(scope.Cells.FindRelative(source));
        var item = scope.Element < list.Items.Count ? list.Items[scope.Element] : ValueNodes.Null;
        _lastReadState = TaskState.Succeeded;
        return item;
    }

    private DocumentNode RunVariableOf(ValueScope scope)
    {
        if (scope.Cells.Root is not { } root) return Fail(FlowCodes.NotHereYet);
        var scheduledMs = Timetables.OccurrenceOf(root.Submission!.Key) ?? root.Created.PhysicalMs;
        var local = ZoneOf(root) is { } zone ? LocalTimeFields.Of(scheduledMs, zone) : [];
        return ValueNodes.Map(
        [
            ("id", ValueNodes.Of(root.Id.ToString())), ("namespace", ValueNodes.Of(root.Submission.Namespace)),
            ("attempt", ValueNodes.Of(scope.Attempt)), ("round", ValueNodes.Of(scope.Round)),
            ("scheduled_time", ValueNodes.Of(Rfc3339Text.Format(scheduledMs))),
            .. local.Select(static localField => (localField.Name, ValueNodes.Of(localField.Value))),
        ]);
    }

    // A scheduled run has no time zone if an older member was present when it started. Falling back to UTC would silently give a wrong
    // date.
    private static RunZone? ZoneOf(WorkflowCells root) => root.Find(CellKind.RunZone, default) is { } cell
        ? CellPayloads.Read(cell, RunZone.Read)
        : Timetables.IsRunKey(root.Submission!.Key) ? null : RunZone.Utc;

    private DocumentNode ErrorOf(WorkflowCells cells)
    {
        if (cells.Run!.FirstFailed() is { } task) return ErrorOf(cells, task);
        _lastReadState = TaskState.Skipped;
        return ValueNodes.Null;
    }

    private static DocumentNode ErrorOf(WorkflowCells cells, int index)
    {
        var task = cells.Definition!.Tasks[index];
        var failure = cells.Run![index] == TaskState.Skipped ? FlowText.SkipReasonOf(cells, task) : cells.StatusOf(index)!.Detail.Failure;
        return ValueNodes.Map(
            ("task", ValueNodes.Of(task.Id)), ("code", ValueNodes.Of(failure.Code)), ("message", ValueNodes.Of(failure.Message)));
    }
}
