using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>One attempt on its way through the limits of its task, until it has ended.</summary>
internal sealed class Passage(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
{
    public TaskTerms Terms => terms;

    /// <summary>The namespace of its keys.</summary>
    public string Namespace { get; init; } = cells.Submission!.Namespace;

    /// <summary>Its place among those that wait for a permit.</summary>
    public Precedence Precedence { get; init; } = terms.Precedence;

    public AttemptId Attempt => new(cells.Id, terms.Task.Index, generation, attempt, 0);

    /// <summary>For its first so many limits. All but the last are granted.</summary>
    public List<Permit> Permits { get; } = [];

    /// <summary>True once its workflow's <c>max_concurrency</c> lets it go on.</summary>
    public bool HasPlace { get; set; }

    public bool HasStarted { get; set; }

    /// <summary>How its attempt has ended, for the limits that adapt.</summary>
    public AttemptHealth End { get; set; }

    /// <summary>Why a limit cancels its task; null where none does.</summary>
    public TaskFailure? Cancellation { get; set; }

    /// <summary>The first limit for which it has no permit; null where it has all.</summary>
    public Limit? Awaited => terms.Limits.ElementAtOrDefault(Permits is [.., { IsGranted: false }] ? Permits.Count - 1 : Permits.Count);

    public LimitKey KeyOf(Limit limit) => new(Namespace, limit.Key, limit.Period);

    public PermitAsk AskFor(Limit limit, ulong ticket)
    {
        // A task that was let in is not new any more. Its own last attempt may still count.
        var onLimit = attempt > 1 && limit.OnLimit == OnLimit.CancelNew ? OnLimit.Queue : limit.OnLimit;
        var id = new PermitId(KeyOf(limit), Attempt, ticket);
        return new PermitAsk(id, PermitStep.Want, limit.Max, onLimit, Precedence, cells.Created.Value, terms.Task.Id)
        {
            IsAdaptive = limit.IsAdaptive,
        };
    }
}

/// <summary>What a planner knows of a permit that it has asked for.</summary>
internal sealed class Permit(Passage passage, Limit limit, PermitAsk ask)
{
    public Passage Passage => passage;

    public Limit Limit => limit;

    public PermitAsk Ask { get; set; } = ask;

    public bool IsGranted { get; set; }

    /// <summary>Until when its attempt may start on it.</summary>
    public long ValidTicks { get; set; }
}
