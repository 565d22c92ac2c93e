using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks one attempt's way through the concurrency and rate limits of its task, from its first request for a permit until the attempt
/// finishes. <c>LimitGate</c> and <c>TrialGate</c> keep one for each attempt that has limits.
/// </summary>
internal sealed class PermitRequest(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
{
    // Fairness keys are hashed into this many classes, each of which may send its own requests to a limit's owner.
    private const int FairnessClasses = 64;

    public ResolvedTaskOptions Options => options;

    public ulong FairnessClass => Precedence.Key % FairnessClasses;

    /// <summary>The namespace of the limits' keys.</summary>
    public string Namespace { get; init; } = cells.Submission!.Namespace;

    /// <summary>The attempt's position among the requests that wait for a permit.</summary>
    public Precedence Precedence { get; init; } = options.Precedence;

    public AttemptId Attempt => new(cells.Id, options.Task.Index, generation, attempt, 0);

    /// <summary>The permits requested so far, in that order. Until the attempt starts, all but the last are granted.</summary>
    public List<Permit> Permits { get; } = [];

    /// <summary>
    /// True if the task has a rate limit and another limit, and gives back its permits instead of waiting with them. A limit that cancels
    /// tasks depends on the order of their arrival, so a task with such a limit keeps its permits.
    /// </summary>
    public bool GivesWay { get; } =
        options.Limits is [_, .., { IsRate: true }] && options.Limits.All(static limit => limit.OnLimit == OnLimit.Queue);

    /// <summary>True once the task has given back its permits.</summary>
    public bool HasGivenWay { get; set; }

    /// <summary>How often it has done so as the oldest contender. Giving way to an older task is no sign of starvation.</summary>
    public int TimesGivenWay { get; set; }

    /// <summary>How often the task has given way since it last backed off, whether or not it was the oldest.</summary>
    public int TriesSinceBackoff { get; set; }

    /// <summary>The rate limit that the task must pass before it requests any other permit, or null.</summary>
    public Limit? FirstLimit { get; set; }

    /// <summary>
    /// How long the task keeps its first permit while it waits for the others, or zero if it doesn't. A task that keeps missing one limit
    /// or the other makes such a reservation, and then acquires its rate limits first.
    /// </summary>
    public TimeSpan Reservation { get; set; }

    /// <summary>The time at which the reservation ends. It is set when the first permit is granted.</summary>
    public long ReservedUntilTicks { get; set; }

    /// <summary>The task's places in the <see cref="ContenderGate"/>, or null if it has none.</summary>
    public List<ContenderGate.Place>? Places { get; set; }

    /// <summary>The memory that the planner has charged for this request, because the task's owners haven't.</summary>
    public int ChargedBytes { get; init; }

    /// <summary>True once the workflow's <c>max_concurrency</c> has admitted the attempt.</summary>
    public bool HasPassedMaxConcurrency { get; set; }

    /// <summary>True once the attempt has been claimed.</summary>
    public bool HasStarted { get; set; }

    /// <summary>The attempt's outcome, which adaptive limits learn from.</summary>
    public AttemptHealth Health { get; set; }

    /// <summary>The reason if a limit requires the task to be cancelled, or null.</summary>
    public TaskFailure? Cancellation { get; set; }

    /// <summary>The limit whose permit is needed next, or null if all are granted.</summary>
    public Limit? AwaitedLimit => Permits switch
    {
        [.., { IsGranted: false } pending] => pending.Limit,
        _ when Permits.Count == options.Limits.Count => null,
        _ when Reservation > TimeSpan.Zero => FindUnrequested(ratesOnly: true) ?? FindUnrequested(ratesOnly: false),
        [] when FirstLimit is not null => FirstLimit,
        _ => FindUnrequested(ratesOnly: false),
    };

    public bool HasRequested(Limit limit) => Permits.Exists(permit => ReferenceEquals(permit.Limit, limit));

    /// <summary>Returns true if the task must give back its permits rather than wait for this limit.</summary>
    public bool MustNotWaitFor(Limit limit) => GivesWay && Reservation == TimeSpan.Zero && Permits is [{ IsGranted: true }, ..]
        && (limit.IsRate || Permits.Exists(static permit => permit.Limit.IsRate));

    public LimitKey KeyOf(Limit limit) => new(Namespace, limit.Key, limit.Period);

    public PermitAsk CreateMessage(Limit limit, ulong ticket)
    {
        // A retry isn't cancelled as a new task, because the task was already admitted, and its own previous attempt may still count
        // against the limit.
        var onLimit = attempt > 1 && limit.OnLimit == OnLimit.CancelNew ? OnLimit.Queue : limit.OnLimit;
        var id = new PermitId(KeyOf(limit), Attempt, ticket);
        return new PermitAsk(id, PermitStep.Want, limit.Max, onLimit, Precedence, cells.Created.Value, options.Task.Id)
        {
            IsAdaptive = limit.IsAdaptive,
            MaskedKey = limit.MaskedKey,
        };
    }

    private Limit? FindUnrequested(bool ratesOnly) =>
        options.Limits.FirstOrDefault(limit => (limit.IsRate || !ratesOnly) && !HasRequested(limit));
}

/// <summary>The planner's record of a permit that it has requested from a limit's owner.</summary>
internal sealed class Permit(PermitRequest request, Limit limit, PermitAsk ask)
{
    public PermitRequest Request => request;

    public Limit Limit => limit;

    /// <summary>The message that is repeated to the limit's owner to renew the permit.</summary>
    public PermitAsk Ask { get; set; } = ask;

    public bool IsGranted { get; set; }

    /// <summary>The time until which the attempt may start with this permit. It is 0 until the permit is granted.</summary>
    public long ValidUntilTicks { get; set; }
}
