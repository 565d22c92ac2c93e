using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The outcome of a control task, which is a task that the planner runs itself, such as a loop or a wait. The outcome is either canonical
/// JSON or a failure. If <c>NamesChild</c> is true, the results were too large to copy, and the JSON only refers to the child workflow that
/// holds them.
/// </summary>
internal sealed record ControlOutcome(byte[] Json, TaskFailure? Failure = null, bool NamesChild = false)
{
    public static ControlOutcome Failed(string code, string message) => new([], new TaskFailure(code, message, Retryable: false));
}

/// <summary>
/// Computes the outcome of a control task from the child workflow that it runs, such as the body of a loop or a group. It applies the
/// child's completion rule, and builds the task's output or error. An element is one iteration of a loop, or one task of any other child.
/// </summary>
internal sealed class ChildEvaluator(WorkflowCells child)
{
    private readonly WorkflowDefinition _definition = child.Definition!;
    private readonly TaskGroup _group = child.Definition!.Group!;
    private readonly ElementTracker _elements = child.Run!.Rules.Elements;

    // Any evaluation can set `_values.Failure`, including the hashing of results for the majority rule in `IsRuleMet`.
    private readonly FlowValueResolver _values = new();

    /// <summary>True if the elements that have finished so far satisfy the completion rule.</summary>
    public bool IsRuleMet => child.Phase != WorkflowPhase.RollingBack && HasEnoughSuccesses;

    /// <summary>True if the child will fail, however its open elements finish.</summary>
    public bool CannotSucceed => _group is { OnPartialFailure: PartialFailure.Abort, Fallback: null }
        && !_group.Completion.IsMet(_elements.Count, _elements.Count - _elements.All.Failed, _elements.All.Failed);

    private bool HasEnoughSuccesses => _group.OnPartialFailure != PartialFailure.Abort
        || (_group.Completion.IsMet(_elements.Count, _elements.All.Succeeded, _elements.All.Failed)
            && (_group.Completion.Rule != CompletionRule.Majority || FindMajorityElement() is not null));

    private IEnumerable<int> Successes =>
        Enumerable.Range(0, _elements.Count).Where(element => _elements[element] == FlowOutcome.Succeeded);

    /// <summary>Returns the control task's outcome. The child must have finished.</summary>
    public ControlOutcome Evaluate()
    {
        var isMet = IsRuleMet;
        if (_values.Failure is { } failure) return new ControlOutcome([], failure);
        if ((isMet ? _group.Aggregate : _group.Fallback) is { } value)
            return FromJson(CanonicalJson.Write(_values.Resolve(value.Json, new ValueScope(child, null))));
        return isMet ? BuildOutput() : BuildFailure();
    }

    /// <summary>Returns the elements whose results make up the output. There are none unless the completion rule is met.</summary>
    public List<int> FindWinners() => _group switch
    {
        _ when !IsRuleMet => [],
        { Aggregate: null, Completion.Rule: CompletionRule.First } => [.. Successes.OrderBy(FinishTimestampOf).Take(1)],
        { Aggregate: null, Completion.Rule: CompletionRule.Majority } => [.. FindMajority() ?? Successes],
        _ => [.. Successes],
    };

    private ControlOutcome BuildOutput() => _group switch
    {
        _ when _group.Kind == GroupKind.Run || (!_group.IsRepeated && _definition.HasOutput) =>
            FromJson(CanonicalJson.Write(_values.Resolve(_definition.Output, new ValueScope(child, 0)))),
        { Kind: GroupKind.Saga } when _elements.Count == 1 => FromElement(0),
        { Completion.Rule: CompletionRule.First } => FromElement(Successes.MinBy(FinishTimestampOf)),
        { Completion.Rule: CompletionRule.Majority } => FromElement(FindMajorityElement()!.Value),
        _ => BuildAllResults(),
    };

    // Results that fit are copied into the control task, so that they can be shown without reading the child. Larger results stay in the
    // child, and the task stores a reference to the child instead.
    private ControlOutcome BuildAllResults()
    {
        // An element's own `output` expression can fail. To detect that here, all such outputs are evaluated, whatever their size.
        var json = CanonicalJson.WriteWithin(_values.Results(child), _definition.HasOutput ? int.MaxValue : WorkflowLimits.ResultBytesMax);
        var all = json is null ? null : FromJson(json);
        var isTooLarge = all?.Failure?.Code is ArgumentResolver.TooLarge or ToolFailureCode.ResultTooLarge or MemoryShares.NotEnough;
        if (all is not null && !isTooLarge) return all;
        var hash = _definition.Tasks.Aggregate(
            0UL, (sum, task) => StableHash.Of(StaleInputs.CurrentOutcomeOf(child, child.Run!, task.Index).Hash, sum));
        var childReference =
            ValueNodes.Map(
                ("child", ValueNodes.Of($"{child.Id}")), ("count", ValueNodes.Of(_elements.Count)), ("hash", ValueNodes.Of($"{hash:x16}")));
        return new ControlOutcome(CanonicalJson.Write(childReference), NamesChild: true);
    }

    private ControlOutcome FromElement(int element) => FromJson(CanonicalJson.Write(_values.Element(child, element)));

    private ControlOutcome FromJson(byte[] json) =>
        _values.Failure is not null || (json.Length <= WorkflowLimits.ResultBytesMax && UserJson.TryRead(json, out _, out _))
            ? new ControlOutcome(json, _values.Failure)
            : ControlOutcome.Failed(
                ToolFailureCode.ResultTooLarge, $"The output exceeds {WorkflowLimits.ResultBytesMax} bytes or nests too deep.");

    private ulong FinishTimestampOf(int element) => _elements.TasksOf(element).Max(task => child.StatusOf(task)?.Timestamp.Value ?? 0);

    // Returns an element whose result is shared by more than half of all elements, or null if there is none.
    private int? FindMajorityElement() => FindMajority()?.First();

    private IEnumerable<int>? FindMajority() =>
        Successes.GroupBy(element => _values.HashOf(child, element)).FirstOrDefault(equal => equal.Count() > _elements.Count / 2);

    private ControlOutcome BuildFailure()
    {
        var counts = $"{_elements.All.Succeeded} of {_elements.Count} succeeded, {_elements.All.Failed} failed.{FirstError()}";
        if (child.Phase == WorkflowPhase.RollingBack && _elements.All.Failed == 0)
            return ControlOutcome.Failed(FlowCodes.RolledBack, "It was rolled back by hand, or on the other side of a partition.");
        if (child is { Cause: StopCause.Timeout, Run.IsCutShort: true }) return ControlOutcome.Failed(FlowCodes.Timeout, counts);
        if (_group.Completion.Rule == CompletionRule.AtLeast) counts = $"Fewer than 'at_least' have succeeded. {counts}";
        return _group.Completion.Rule == CompletionRule.Majority
            ? ControlOutcome.Failed(FlowCodes.NoMajority, $"No output came from more than half of the replicas. {counts}")
            : ControlOutcome.Failed(FlowCodes.ChildFailed, counts);
    }

    private string FirstError() => FirstFailed(child) is { } task && child.StatusOf(task)!.Detail.Failure is var failure
        ? $" {_definition.Tasks[task].Id}: {failure.Code}: {Shorten(failure, InnermostFailureOf(child, task) ?? failure)}"
        : "";

    private static int? FirstFailed(WorkflowCells cells) => cells.Run!.FirstFailed() ?? cells.Run!.FirstFailedHandler();

    // Follows a chain of tasks that each failed because of their child, and returns the failure of the deepest one. Returns null if this
    // task didn't fail because of a child.
    private static TaskFailure? InnermostFailureOf(WorkflowCells cells, int task)
    {
        if (cells.StatusOf(task)!.Detail.Failure is not { Code: FlowCodes.ChildFailed } failure) return null;
        return (cells.ChildOf(task) is { } inner && FirstFailed(inner) is { } cause ? InnermostFailureOf(inner, cause) : null) ?? failure;
    }

    // Each level of children adds a prefix, and a long message is truncated at its end, where the cause is. So the intermediate levels are
    // omitted from long messages.
    private static string Shorten(TaskFailure failure, TaskFailure innermost)
    {
        const int LevelsLengthMax = 400;
        return failure.Message.Length - innermost.Message.Length < LevelsLengthMax ? failure.Message : $"... {innermost.Message}";
    }
}
