using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// Tracks one attempt's way through the concurrency and rate limits of its task, from its first request for a permit until the attempt
/// finishes. <c>LimitGate</c> and <c>TrialGate</c> keep one for each attempt that has limits.
/// </summary>
internal sealed class PermitRequest(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
{
    public ResolvedTaskOptions Options => options;

    /// <summary>The namespace of the limits' keys.</summary>
    public string Namespace { get; init; } = cells.Submission!.Namespace;

    /// <summary>The attempt's position among the requests that wait for a permit.</summary>
    public Precedence Precedence { get; init; } = options.Precedence;

    public AttemptId Attempt => new(cells.Id, options.Task.Index, generation, attempt, 0);

    /// <summary>
    /// The permits requested so far, in the order of the task's limits. Until the attempt starts, all but the last are granted.
    /// </summary>
    public List<Permit> Permits { get; } = [];

    /// <summary>True once the workflow's <c>max_concurrency</c> has admitted the attempt.</summary>
    public bool HasPassedMaxConcurrency { get; set; }

    /// <summary>True once the attempt has been claimed.</summary>
    public bool HasStarted { get; set; }

    /// <summary>The attempt's outcome, which adaptive limits learn from.</summary>
    public AttemptHealth Health { get; set; }

    /// <summary>The reason if a limit requires the task to be cancelled, or null.</summary>
    public TaskFailure? Cancellation { get; set; }

    /// <summary>The first limit whose permit hasn't been granted, or null if all are granted.</summary>
    public Limit? AwaitedLimit =>
        options.Limits.ElementAtOrDefault(Permits is [.., { IsGranted: false }] ? Permits.Count - 1 : Permits.Count);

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
        };
    }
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
