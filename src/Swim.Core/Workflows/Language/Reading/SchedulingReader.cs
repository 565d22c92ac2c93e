namespace Swim.Core.Workflows;

/// <summary>
/// Reads the scheduling fields of a document, such as priority, fairness and placement. A workflow can set them for all its tasks, and each
/// task can override them. Tasks that the keys refer to are added to <c>dependencies</c>.
/// </summary>
internal sealed class SchedulingReader(ReadingContext context, List<TaskDependency> dependencies)
{
    /// <summary>The maximum length of a key as it is written.</summary>
    public const int KeyLengthMax = 256;

    /// <summary>The names of the scheduling fields.</summary>
    public static readonly string[] Fields = ["priority", "preemptible", "fairness", "placement"];

    private static readonly string[] BreakerFields = ["category", "failures", "successes", "reset"];
    private static readonly string[] FairnessFields = ["key", "weight"];
    private static readonly string[] PlacementFields = ["affinity", "locality", "strategy", "prefer", "fallback", "wait_ms"];

    /// <summary>
    /// Reads the workflow's own settings. Its keys must not refer to outputs, because they apply to every task, and a task can't depend on
    /// itself.
    /// </summary>
    public static SchedulingSettings ReadForWorkflow(ReadingContext context, ObjectFields fields, ObjectFields? errorHandling, SchedulingSettings defaults)
    {
        var dependencies = new List<TaskDependency>();
        var reader = new SchedulingReader(context, dependencies);
        var scheduling = reader.Read(fields, defaults);
        if (errorHandling is not null) scheduling = scheduling with { Breaker = reader.ReadBreaker(errorHandling, null) };
        if (dependencies is [var first, ..])
            context.Invalid(first.Location, "A key of the whole workflow can refer only to $INPUT: move it to the tasks that need it.");
        return scheduling;
    }

    /// <summary>
    /// Reads a task's settings. If they equal <paramref name="inherited"/>, that instance is returned, to save memory in large workflows.
    /// </summary>
    public SchedulingSettings ReadForTask(ObjectFields fields, SchedulingSettings inherited, TaskDraft task)
    {
        var settings = Read(fields, task.AtMostOnce ? inherited with { IsPreemptible = false } : inherited);
        if (new LimitReader(context, this, task.Need.Tool).Read(fields) is { Count: > 0 } limits)
            settings = settings with { Limits = limits };
        if (fields.Has("circuit_breaker")) settings = settings with { Breaker = ReadBreaker(fields, inherited.Breaker) };
        if (settings.Breaker is not null || settings.Placement.Strategy == Strategy.Learned)
            context.RequireFormat(DocumentFormat.FailureHandling);
        // The field can come from `defaults`, so it is ignored for the tasks that have no handler with settings.
        if (fields.Boolean("use_handler_settings") == true && task is { Need.IsForWorker: true, IsReplayed: false })
        {
            settings = settings with { UsesHandlerSettings = true };
            context.RequireFormat(DocumentFormat.HandlerSettings);
        }

        if (settings.IsPreemptible && task.AtMostOnce)
            context.Invalid(fields.Location, "A preempted task runs again, which 'at_most_once' forbids: remove it or 'preemptible'.");
        if (settings.Placement.Fallback == Fallback.Retry && task.Retry.MaxAttempts < 2)
            context.Invalid(fields.Location, "'fallback: retry' needs more than one attempt: add retry: { max_attempts: 5 } to the task.");
        if (settings != SchedulingSettings.Default) context.RequireFormat(DocumentFormat.SchedulingSettings);
        return settings == inherited ? inherited : settings;
    }

    /// <summary>Reads a key, which is a string that may contain references, or a number.</summary>
    public string ReadKey(LocatedNode location)
    {
        var lengthMax = context.Options.IsStored ? int.MaxValue : KeyLengthMax;
        if (location.Node.Written.Length == 0 || location.Node.Written.Length > lengthMax)
            context.Invalid(
                location, $"A key must be a text of 1 to {KeyLengthMax} characters, such as \"customer-$INPUT.id\": correct it.");
        if (location.Kind != DocumentKind.Text) return location.Node.Value;
        var referred = new List<TaskDependency>();
        var key = ReferenceScanner.Read(context, location, referred)!.GetValue<string>();
        // The task depends on the tasks in its keys, but their outputs don't count as its inputs.
        dependencies.AddRange(referred.Select(static dependency => dependency with { IsReference = false }));
        return key;
    }

    private SchedulingSettings Read(ObjectFields fields, SchedulingSettings inherited) => inherited with
    {
        Priority = fields.Choice<Priority>("priority") ?? inherited.Priority,
        IsPreemptible = fields.Boolean("preemptible") ?? inherited.IsPreemptible,
        Fairness = fields.TryGet("fairness", out var fairness) ? ReadFairness(fairness) : inherited.Fairness,
        Placement = fields.TryGet("placement", out var placement) ? ReadPlacement(placement, inherited.Placement) : inherited.Placement,
    };

    private BreakerRule? ReadBreaker(ObjectFields parent, BreakerRule? inherited)
    {
        // Release 0.3 treated the string "false" as the Boolean.
        if (!parent.TryGet("circuit_breaker", out var location) || location.Node is { Kind: DocumentKind.Text, Value: "false" })
            return null;
        var defaults = inherited ?? BreakerRule.Default;
        if (location.Kind != DocumentKind.Map) return parent.Boolean("circuit_breaker") == true ? defaults : null;
        var fields = ObjectFields.Of(context, location, "circuit_breaker", BreakerFields)!;
        var reset = fields.Duration("reset") ?? defaults.Reset;
        if (reset < TimeSpan.FromMilliseconds(1) || reset > WorkflowLimits.BackoffMax)
            context.Invalid(fields.LocationOf("reset"), "'reset' must be from 1ms to 1d: correct it.");
        return new BreakerRule
        {
            Category = fields.TryGet("category", out var category) ? ReadKey(category) : defaults.Category,
            Failures = (int?)fields.Integer("failures", 1, BreakerRule.CountMax) ?? defaults.Failures,
            Successes = (int?)fields.Integer("successes", 1, BreakerRule.CountMax) ?? defaults.Successes,
            Reset = reset,
        };
    }

    private Fairness ReadFairness(LocatedNode location)
    {
        if (location.Kind != DocumentKind.Map) return new Fairness(ReadKey(location));
        var fields = ObjectFields.Of(context, location, "fairness", FairnessFields)!;
        if (fields.TryGet("key", out var key))
            return new Fairness(ReadKey(key), (int?)fields.Integer("weight", 1, Fairness.WeightMax) ?? 1);
        context.Invalid(location, "'fairness' has no 'key': add one, such as \"$INPUT.tenant\".");
        return Fairness.Default;
    }

    private PlacementRule ReadPlacement(LocatedNode location, PlacementRule inherited)
    {
        if (ObjectFields.Of(context, location, "placement", PlacementFields) is not { } fields) return inherited;
        var rule = new PlacementRule
        {
            Affinity = fields.TryGet("affinity", out var affinity) ? ReadKey(affinity) : inherited.Affinity,
            Locality = fields.Choice<Locality>("locality") ?? inherited.Locality,
            Strategy = fields.Choice<Strategy>("strategy") ?? inherited.Strategy,
            Prefer = fields.Capabilities("prefer") ?? inherited.Prefer,
            Fallback = fields.Choice<Fallback>("fallback") ?? inherited.Fallback,
        };
        if (rule.Fallback != Fallback.Queue)
            return rule with { Wait = fields.Milliseconds("wait_ms", 1, WorkflowLimits.TimeoutMax) ?? inherited.Wait };
        if (fields.TryGet("wait_ms", out var waitField))
            context.Invalid(waitField, "'wait_ms' says when the fallback applies: add 'fallback: reject' or 'fallback: retry'.");
        return rule;
    }
}
