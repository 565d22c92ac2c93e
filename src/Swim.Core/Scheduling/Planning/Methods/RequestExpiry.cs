using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Enforces the deadlines of the requests that wait for a workflow method. An expired request is withheld from the method at once. Its
/// sender is told later, once a journal entry has discarded it, so that no planner with a slower clock can still deliver it.
/// </summary>
/// <remarks>
/// Such an entry replaces a decision that has been requested. The entries are therefore spaced out, or an overloaded method whose requests
/// keep expiring would never finish a decision.
/// </remarks>
internal sealed class RequestExpiry(TurnContext turn, ReplanQueue replans)
{
    private const long IntervalMs = 250;

    // How long a requested decision may hold up the entry after a deadline, and how often it may be replaced.
    private const long DecisionGraceMs = 1_000;
    private const long DecisionIntervalMs = 5_000;

    /// <summary>Withholds the expired requests, and sets the timer for the next ones. Returns true if they must be discarded now.</summary>
    public bool Advance(WorkflowCells run, TaskStatus? status)
    {
        var method = run.Method!;
        var (inbox, nowMs) = (method.Journal.Inbox, turn.Now.WallMs);
        if (inbox is { NextExpiryMs: null, FirstExpiredMs: null } || method.HasFinished || run.HasLostKey) return false;
        inbox.Expire(nowMs);

        // A clock that was set back must not postpone the next entry.
        var lastMs = method.LastExpiryMs = Math.Min(method.LastExpiryMs, nowMs);
        var discardMs = inbox.FirstExpiredMs switch
        {
            null => long.MaxValue,
            { } firstMs when MethodStatusWriter.IsRequestingDecision(method, status) =>
                Math.Max(firstMs + DecisionGraceMs, lastMs + DecisionIntervalMs),
            _ => lastMs + IntervalMs,
        };
        if (discardMs <= nowMs) return true;
        replans.AddAfter(Math.Min(discardMs, inbox.NextExpiryMs ?? long.MaxValue) - nowMs, run.Id, ReplanQueue.ExpiryTimerIndex);
        return false;
    }
}
