using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Starts the child workflows of control tasks, which are the tasks that the planner runs itself, such as loops, groups and <c>run</c>. A
/// child's ID is a hash of its parent, task, round (the task's generation), body and input, so two planners that start the same child write
/// the same cells.
/// </summary>
internal sealed class ChildStarter(CellStore store, RunWriter writes, ReplanQueue replans, ControlTaskWriter controls)
{
    public void Begin(ValueScope scope, TaskDefinition task, int round)
    {
        var values = new FlowValueResolver();
        var input = ChildInput.Of(task.Arguments, values, scope);
        if ((values.Failure ?? TryBegin(scope, task.Flow.Body!, input, round)) is { } failure) controls.FailToStart(scope, failure);
    }

    /// <summary>Starts a child workflow. Returns null on success, or the reason why it can't start.</summary>
    public TaskFailure? TryBegin(
        ValueScope scope, WorkflowDefinition body, ChildInput input, int round, IReadOnlyList<TaskInput>? inputs = null)
    {
        var (parent, tasks) = (scope.Cells, (long)input.Elements * body.Tasks.Count);
        var definition = CanonicalWorkflow.WriteChild(Inherit(parent, scope.Task!.Value, body), input.Elements);
        // The budget is charged before the checks, because a child that is rejected took as much work.
        var parsedBytes = JsonSize.InMemory(input.Json);
        store.Budget.Spend(definition.Length + (parsedBytes / 2));
        if (CanonicalWorkflow.CheckSize(definition, input.Json) is { } sizeError) return TooLarge(sizeError);
        if (new ValueReader() is var reads && !reads.HasCapacity(parent, parsedBytes)) return reads.Failure;
        if (FindJsonError(input) is { } error) return TooLarge(error);
        if (input.Elements * body.Tasks.Sum(static task => (long)task.DependsOn.Count) > WorkflowLimits.EdgesMax)
            return new TaskFailure(FlowCodes.TreeTooLarge, $"The loop has over {WorkflowLimits.EdgesMax} dependencies: split it.", false);

        // This also adds the child's tasks to the tree's count.
        if (!TryReserveTasks(parent.Root!, tasks)) return TooLarge(tasks);
        if (writes.Memory.FindStorageFailure(parent,
            definition.Length + input.Json.Length + (tasks * MemoryAccount.PerTask)) is { } memoryFailure)
            return memoryFailure;
        var lineage = InSaga(LineageOf(scope, round, input.Source), parent, body).Encode();

        // An ID has two halves: a placement hash, which depends on the parent's task, and a hash of the content.
        var content = WorkflowId.FromRandom(0, definition, input.Json).Content;
        var id = new WorkflowId(Lineage.PlaceOf(parent.Id, scope.Task.Value, round), StableHash.Of(lineage, content));
        writes.DropPreviousChild(id);
        controls.Begin(scope, new ChildTarget(id, round), inputs);
        if (parent.FindRelative(id) is null) writes.WriteChild(id, parent.Submission!, definition, input.Json, lineage);
        store.Budget.Spend(tasks * TurnBudget.ItemCost);
        replans.AddNow(id);
        return null;
    }

    private static DocumentError? FindJsonError(ChildInput input) =>
        input.Json.Length == 0 || UserJson.TryRead(input.Json, out _, out var error) ? null : error;

    // Applies the parent's settings to a child's body. A workflow that a handler has returned may need a higher language level than its
    // parent.
    public static WorkflowDefinition Inherit(WorkflowCells cells, int task, WorkflowDefinition body)
    {
        var parent = cells.Definition!;
        return body with
        {
            Name = CellPayloads.Clip($"{parent.Name}/{parent.WrittenIdOf(task)}", WorkflowLimits.NameLengthMax),
            Level = Math.Max(Math.Max(parent.Level, body.Level), DocumentFormat.ControlFlow),
            Consistency = parent.Consistency,
            OnWinnerChange = body.OnWinnerChange == WinnerChangePolicy.Accept ? parent.OnWinnerChange : body.OnWinnerChange,
            IsInSaga = parent.IsInSaga && parent.Tasks[task].Flow.Section == Section.Tasks,
        };
    }

    // A saga is a set of effects that are compensated together. The saga of a loop element is identified by the element's idempotency key,
    // so the children that both sides of a partition start for it form one saga. ID 0 is reserved.
    private static Lineage InSaga(Lineage lineage, WorkflowCells parent, WorkflowDefinition body) => body.Group!.Kind == GroupKind.Saga
        ? lineage with { Saga = Math.Max(1, lineage.Key) }
        : lineage with { Saga = parent.SagaId, SagaChild = parent.SagaChild };

    private static Lineage LineageOf(ValueScope scope, int round, WorkflowId source)
    {
        var (cells, task) = (scope.Cells, scope.Task!.Value);
        var inputs = StaleInputs.CurrentInputsOf(cells, cells.Definition!.Tasks[task]).Select(DependencyOutcome.Of);
        return new Lineage(
            cells.Root!.Id, cells.Id, task, round, scope.Attempt, TaskKeys.Of(cells, task, round), TaskKeys.PathHashOf(cells, task),
            [.. inputs], source);
    }

    // Enforces the limit on the tasks in a whole tree. The cached count can be too high, so the tree is recounted before a child is
    // rejected.
    private static bool TryReserveTasks(WorkflowCells root, long tasks)
    {
        var cache = root.Run!.Cache;
        if (cache.TreeTaskCount is not var (count, isExact) || (!isExact && count + tasks > WorkflowLimits.TasksMax))
        {
            cache.TreeTaskCount = (count = root.Tree().Sum(static cells => cells.Definition!.Tasks.Count), true);
            root.OwningBucket!.Budget.Spend((long)count * TurnBudget.ItemCost);
        }

        if (count + tasks > WorkflowLimits.TasksMax) return false;
        cache.TreeTaskCount = (count + (int)tasks, false);
        return true;
    }

    private static TaskFailure TooLarge(DocumentError error) => new(ArgumentResolver.TooLarge, error.Message, false);

    private static TaskFailure TooLarge(long tasks) => new(FlowCodes.TreeTooLarge,
        $"With {tasks} more, the workflow and its children would have over {WorkflowLimits.TasksMax} tasks: submit several workflows.",
            false);
}
