namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>replay</c> field, which marks its tool as a workflow method (C# code that is replayed from a journal). It also rejects
/// the features that can't be combined with a workflow method.
/// </summary>
internal static class MethodReader
{
    private static readonly string[] AllowedFields =
        ["id", "tool", "arguments", "depends_on", "timeout_ms", "priority", "fairness", "capabilities", "placement", "replay"];

    /// <summary>
    /// Returns true if a task that runs a whole workflow (with <c>run</c> or <c>replay</c>) may have <c>compensate</c> here. That is
    /// allowed only in a step, the document of a call that a workflow method makes, and in a stored document, which was already validated.
    /// </summary>
    public static bool MayCompensateWorkflow(ReadingContext context) =>
        context.Options.IsStored || context is { Options.IsStep: true, Depth: 0 };

    public static bool ReadReplay(ReadingContext context, ObjectFields task)
    {
        if (task.Boolean("replay") != true) return false;
        context.RequireFormat(DocumentFormat.Methods);
        var rejected = TaskReader.Fields.Except(MayCompensateWorkflow(context) ? [.. AllowedFields, "compensate"] : AllowedFields);
        task.Reject(rejected, "does not go with 'replay': set it for the steps of the method, or remove it.");
        return true;
    }

    /// <summary>
    /// If the body has a task with <c>replay</c>, validates the body and marks it as a workflow method. Otherwise, returns the body
    /// unchanged. A method's run is always a saga (its steps are compensated after a failure), because any step may have a compensation.
    /// </summary>
    public static WorkflowDefinition Complete(ReadingContext context, LocatedNode location, WorkflowDefinition body)
    {
        if (context.Format < DocumentFormat.Methods || !body.AllTasks.Any(static task => task.IsReplayed)) return body;
        var isStep = context.Options.IsStored && body is { Group.Kind: GroupKind.Run, Tasks.Count: 1 };
        if (Validate(body, isStep) is not { } error) return body with { Kind = WorkflowKind.Method, IsInSaga = true };
        context.Invalid(location, $"A task with 'replay' {error}.");
        return body;
    }

    private static string? Validate(WorkflowDefinition body, bool isStep)
    {
        if ((body.Group is not null && !isStep) || !IsOnlyTask(body.Tasks))
            return "must be the only task of a submitted document, apart from one delay before it";
        if (!body.Tasks[^1].Need.IsForHandler) return "needs the name of a workflow method as its tool, such as workflows:checkout";
        if (body.Consistency != WorkflowConsistency.Any || body.OnWinnerChange != WinnerChangePolicy.Accept)
            return "has one history by itself: remove 'consistency' and 'on_winner_change'";
        if (body.Tasks[^1] is { AtMostOnce: true } or { Scheduling.Limits.Count: > 0 } or { Scheduling.Breaker: not null })
            return "takes no limit, breaker or 'at_most_once' from 'defaults' or 'error_handling': remove them";
        return body.Secrets.Count > 0 ? "cannot be given a secret, since its arguments are stored: read it in a handler" : null;
    }

    private static bool IsOnlyTask(IReadOnlyList<TaskDefinition> tasks) => tasks switch
    {
        [{ IsReplayed: true, Flow.Section: Section.Tasks }] => true,
        [{ Tool: ControlTools.Wait, Flow: { Until: null, When: null } } delay, { IsReplayed: true, Flow.Section: Section.Tasks, DependsOn: [0] }] =>
            !delay.Arguments.ContainsKey("event"),
        _ => false,
    };
}
