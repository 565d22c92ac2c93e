using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// What the connected workers declare for one handler, as far as it applies to a task. During a deployment, there can be several
/// declarations. All of their limits apply, so a lower limit takes effect at once, and a higher one when the last old worker has left.
/// </summary>
/// <param name="all">The distinct declarations.</param>
/// <param name="replacesCopies">
/// True if every worker of the handler asks for that. Otherwise, one new worker would lift the limits of the old ones.
/// </param>
internal sealed class DeclaredLimits(IReadOnlyList<HandlerLimits> all, bool replacesCopies)
{
    private static readonly string[] ValueReferences = ["$INPUT", "$HEADERS", "$RUN."];

    public IReadOnlyList<HandlerLimits> All => all;

    public bool ReplacesCopies => replacesCopies;

    /// <summary>The concurrency and rate limits, each with the argument or header that completes its key.</summary>
    public IReadOnlyList<(Limit Limit, KeySource Source)> Limits { get; } = [.. all.SelectMany(LimitsOf)];

    /// <summary>The keys of the concurrency limits, each with the declarations that complete it.</summary>
    public IEnumerable<(string Key, string By, string Form)> ConcurrencyKeys => all.Where(static limits => limits.Concurrency > 0)
        .Select(static limits => (limits.Name, limits.ConcurrencyBy, limits.ConcurrencyBy.Length > 0 ? limits.ArgumentForm : ""));

    /// <summary>What takes turns, or null if nothing does.</summary>
    public KeySource? Fairness { get; } = all.FirstOrDefault(static limits => limits.FairnessBy.Length > 0) is { } fair
        ? new KeySource(fair.FairnessBy, ValueForm.Parse(fair.ArgumentForm))
        : null;

    public BreakerRule? Breaker { get; } = all.Select(static limits => limits.Breaker).OfType<BreakerRule>().FirstOrDefault();

    public bool NeedsMajority { get; } = all.Any(static limits => limits.NeedsMajority);

    /// <summary>True if the workers declare that the handler has no limits or other rules.</summary>
    public bool IsEmpty => Limits.Count == 0 && Fairness is null && Breaker is null && !NeedsMajority;

    public static bool AreEqual(DeclaredLimits? left, DeclaredLimits? right) =>
        left?.ReplacesCopies == right?.ReplacesCopies && (left?.All ?? []).SequenceEqual(right?.All ?? []);

    /// <summary>Returns true if the task's stored fairness key and circuit breaker are copies that the declarations replace.</summary>
    public bool ReplacesRulesOf(TaskDefinition task) => replacesCopies && task.Id == JobConventions.TaskId;

    /// <summary>Returns a task's stored limits, except for the copies that releases before 0.8 made from the handler's attribute.</summary>
    /// <remarks>
    /// The key of a job's copy is the name of the handler or a group, alone or followed by a reference. A step's own limit can have such a
    /// key too, so the key of a step's copy begins with an empty expression. In any other task, a limit counts as the task's own.
    /// </remarks>
    public IEnumerable<Limit> OwnLimitsOf(WorkflowCells cells, TaskDefinition task) => task.Id switch
    {
        JobConventions.TaskId when replacesCopies => task.Scheduling.Limits.Where((_, index) => !IsCopyInJob(task, index)),
        JobConventions.StepTaskId when replacesCopies && cells.Lineage is not null =>
            task.Scheduling.Limits.Where(static limit => !limit.Key.StartsWith('$')),
        _ => task.Scheduling.Limits,
    };

    // A job stores the copy of the concurrency limit first, then its own `ConcurrencyKey`, and then the copy of the rate limit.
    private bool IsCopyInJob(TaskDefinition job, int index)
    {
        var stored = job.Scheduling.Limits[index];
        if (!HasKeyOfCopy(stored, job)) return false;
        if (stored.IsRate) return true;
        if (index > 0) return false;

        // Dropping a `ConcurrencyKey` would let jobs overlap, whereas keeping an outdated copy only slows them down. So a limit that could
        // be either is replaced only by a declared limit with the same key.
        return job.Scheduling.Limits is [_, { IsRate: false }, ..] || !MayBeConcurrencyKey(stored)
            || ConcurrencyKeys.Contains((stored.Key, "", ""));
    }

    private bool HasKeyOfCopy(Limit stored, TaskDefinition job) => stored.Key.Split('/', 2) is var parts
        && parts is [_] or [_, "null" or ['$', ..]]
        && (parts[0] == job.Tool || all.Any(limits => limits.Name == parts[0])
            || parts[0].StartsWith(HandlerLimits.GroupPrefix, StringComparison.Ordinal));

    // A `ConcurrencyKey` is stored exactly like the copy of `Concurrency = 1`, except that it never refers to the job's values.
    private static bool MayBeConcurrencyKey(Limit stored) =>
        stored.Max == 1 && !ValueReferences.Any(reference => stored.Key.Contains(reference, StringComparison.Ordinal));

    private static IEnumerable<(Limit, KeySource)> LimitsOf(HandlerLimits limits)
    {
        var form = ValueForm.Parse(limits.ArgumentForm);
        if (limits.Concurrency > 0)
            yield return (new(limits.Name, limits.Concurrency, TimeSpan.Zero, OnLimit.Queue), new(limits.ConcurrencyBy, form));
        if (limits.ParseRate() is { } rate) yield return (rate, new(limits.RateBy, form));
    }
}
