using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads the scheduling fields of a document, such as priority, fairness and placement. A workflow can set them for all its tasks, and each
/// task can override them. Tasks that the keys refer to are added to <c>dependencies</c>.
/// </summary>
internal sealed class SchedulingReader(ReadingContext context, List<TaskWait> waits)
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
    public static Scheduling OfWorkflow(ReadingContext context, ObjectFields fields, ObjectFields? handling, Scheduling usual)
    {
        var waits = new List<TaskWait>();
        var reader = new SchedulingReader(context, waits);
        var scheduling = reader.Read(fields, usual);
        if (handling is not null) scheduling = scheduling with { Breaker = reader.ReadBreaker(handling, null) };
        if (waits is [var first, ..])
            context.Invalid(first.Place, "A key of the whole workflow can refer only to $INPUT: move it to the tasks that need it.");
        return scheduling;
    }

    /// <summary>
    /// Reads a task's settings. If they equal <paramref name="inherited"/>, that instance is returned, to save memory in large workflows.
    /// </summary>
    public Scheduling OfTask(ObjectFields fields, Scheduling inherited, TaskDraft task)
    {
        var own = Read(fields, task.AtMostOnce ? inherited with { IsPreemptible = false } : inherited);
        if (new LimitReader(context, this, task.Need.Tool).Read(fields) is { Count: > 0 } limits) own = own with { Limits = limits };
        if (fields.Has("circuit_breaker")) own = own with { Breaker = ReadBreaker(fields, inherited.Breaker) };
        if (own.Breaker is not null || own.Placement.Strategy == Strategy.Learned) context.Need(LanguageLevel.OfFailures);
        if (own.IsPreemptible && task.AtMostOnce)
            context.Invalid(fields.Place, "A preempted task runs again, which 'at_most_once' forbids: remove it or 'preemptible'.");
        if (own.Placement.Fallback == Fallback.Retry && task.Retry.MaxAttempts < 2)
            context.Invalid(fields.Place, "'fallback: retry' needs more than one attempt: add retry: { max_attempts: 5 } to the task.");
        if (own != Scheduling.Default) context.Need(Scheduling.Level);
        return own == inherited ? inherited : own;
    }

    /// <summary>Reads a key, which is a string that may contain references, or a number.</summary>
    public string Key(PlacedNode place)
    {
        var lengthMax = context.Options.IsStored ? int.MaxValue : KeyLengthMax;
        if (place.Node.Written.Length == 0 || place.Node.Written.Length > lengthMax)
            context.Invalid(place, $"A key must be a text of 1 to {KeyLengthMax} characters, such as \"customer-$INPUT.id\": correct it.");
        if (place.Kind != DocumentKind.Text) return place.Node.Value;
        var referred = new List<TaskWait>();
        var key = ReferenceScan.Read(context, place, referred)!.GetValue<string>();
        // The task depends on the tasks in its keys, but their outputs don't count as its inputs.
        waits.AddRange(referred.Select(static wait => wait with { IsReference = false }));
        return key;
    }

    private Scheduling Read(ObjectFields fields, Scheduling inherited) => inherited with
    {
        Priority = fields.Choice<Priority>("priority") ?? inherited.Priority,
        IsPreemptible = fields.Boolean("preemptible") ?? inherited.IsPreemptible,
        Fairness = fields.TryGet("fairness", out var fairness) ? ReadFairness(fairness) : inherited.Fairness,
        Placement = fields.TryGet("placement", out var placement) ? ReadPlacement(placement, inherited.Placement) : inherited.Placement,
    };

    private BreakerRule? ReadBreaker(ObjectFields owner, BreakerRule? inherited)
    {
        // Release 0.3 treated the string "false" as the Boolean.
        if (!owner.TryGet("circuit_breaker", out var place) || place.Node is { Kind: DocumentKind.Text, Value: "false" }) return null;
        var usual = inherited ?? BreakerRule.Default;
        if (place.Kind != DocumentKind.Map) return owner.Boolean("circuit_breaker") == true ? usual : null;
        var fields = ObjectFields.Of(context, place, "circuit_breaker", BreakerFields)!;
        var reset = fields.Duration("reset") ?? usual.Reset;
        if (reset < TimeSpan.FromMilliseconds(1) || reset > WorkflowLimits.BackoffMax)
            context.Invalid(fields.PlaceOf("reset"), "'reset' must be from 1ms to 1d: correct it.");
        return new BreakerRule
        {
            Category = fields.TryGet("category", out var category) ? Key(category) : usual.Category,
            Failures = (int?)fields.Integer("failures", 1, BreakerRule.CountMax) ?? usual.Failures,
            Successes = (int?)fields.Integer("successes", 1, BreakerRule.CountMax) ?? usual.Successes,
            Reset = reset,
        };
    }

    private Fairness ReadFairness(PlacedNode place)
    {
        if (place.Kind != DocumentKind.Map) return new Fairness(Key(place));
        var fields = ObjectFields.Of(context, place, "fairness", FairnessFields)!;
        if (fields.TryGet("key", out var key)) return new Fairness(Key(key), (int?)fields.Integer("weight", 1, Fairness.WeightMax) ?? 1);
        context.Invalid(place, "'fairness' has no 'key': add one, such as \"$INPUT.tenant\".");
        return Fairness.Default;
    }

    private PlacementRule ReadPlacement(PlacedNode place, PlacementRule inherited)
    {
        if (ObjectFields.Of(context, place, "placement", PlacementFields) is not { } fields) return inherited;
        var rule = new PlacementRule
        {
            Affinity = fields.TryGet("affinity", out var affinity) ? Key(affinity) : inherited.Affinity,
            Locality = fields.Choice<Locality>("locality") ?? inherited.Locality,
            Strategy = fields.Choice<Strategy>("strategy") ?? inherited.Strategy,
            Prefer = fields.Capabilities("prefer") ?? inherited.Prefer,
            Fallback = fields.Choice<Fallback>("fallback") ?? inherited.Fallback,
        };
        if (rule.Fallback != Fallback.Queue)
            return rule with { Wait = fields.Milliseconds("wait_ms", 1, WorkflowLimits.TimeoutMax) ?? inherited.Wait };
        if (fields.TryGet("wait_ms", out var wait))
            context.Invalid(wait, "'wait_ms' says when the fallback applies: add 'fallback: reject' or 'fallback: retry'.");
        return rule;
    }
}
