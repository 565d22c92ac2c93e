using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Enforces the limits of the namespaces for which the ring has chosen this node. An owner asks it before storing a new workflow in such a
/// namespace. Usage is the sum of the planners' reports and of the workflows that were admitted but aren't in a report yet. It is kept only
/// in memory, because planners repeat their reports. See docs/internals/execution.md.
/// </summary>
internal sealed class NamespaceLimiter(TurnContext turn, CellStore store)
{
    // After this time, a planner that hasn't reported is assumed to be gone, and an admitted workflow that no report includes was never
    // stored.
    private static readonly TimeSpan EntryLifetime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Account> _accounts = new(StringComparer.Ordinal);

    public void OnReport(NodeId planner, UsageReport report)
    {
        if (!store.System.Limits.ContainsKey(report.Namespace)) return;
        var account = GetOrAddAccount(report.Namespace);
        account.Reports[planner] = (report.Use, turn.Now.Ticks);
        foreach (var id in report.Counted) account.Admitted.Remove(id);
    }

    /// <summary>
    /// Admits a workflow and returns the usage before it, or returns a rejection. A command without an ID only reads the usage.
    /// </summary>
    public Reply Admit(AdmitCommand command)
    {
        if (!store.System.Limits.TryGetValue(command.Namespace, out var limits)) return new NamespaceUse(0, 0);
        var account = GetOrAddAccount(command.Namespace);
        var parts = account.Reports.Values.Concat(account.Admitted.Values).Select(static part => part.Use);
        var usage = new NamespaceUse(parts.Sum(static part => part.Workflows), parts.Sum(static part => part.Queued));
        if (command.Id == default || account.Admitted.ContainsKey(command.Id)) return usage;
        if (CheckCapacity(limits, command.MayExceedCapacity ? HalfOf(usage) : usage) is { } full) return full;
        if (ChargeRateLimit(account, limits) is { } rejection) return rejection;
        account.Admitted[command.Id] = (new NamespaceUse(1, command.Tasks), turn.Now.Ticks);
        return usage;
    }

    /// <summary>Drops expired reports and admissions, and namespaces that no longer have limits.</summary>
    public void OnTick()
    {
        foreach (var (name, account) in _accounts)
        {
            if (!store.System.Limits.ContainsKey(name)) _accounts.Remove(name);
            foreach (var expired in account.Reports.Where(entry => IsExpired(entry.Value.Ticks) || turn.Placement.IsDown(entry.Key)))
                account.Reports.Remove(expired.Key);
            foreach (var expired in account.Admitted.Where(entry => IsExpired(entry.Value.Ticks))) account.Admitted.Remove(expired.Key);
        }
    }

    // Each sender needs room for one recipient. More than twice the limit is therefore work that multiplies, and must be stopped.
    private static NamespaceUse HalfOf(NamespaceUse usage) => new(usage.Workflows / 2, usage.Queued / 2);

    /// <summary>Returns the rejection for new work at this usage, or null if the namespace has room.</summary>
    public static Refused? CheckCapacity(NamespaceLimits limits, NamespaceUse usage) =>
        limits.Workflows > 0 && usage.Workflows >= limits.Workflows
            ? LimitReached(limits, $"{limits.Workflows} running workflows", RetryDelay)
        : limits.Queued > 0 && usage.Queued >= limits.Queued ? LimitReached(limits, $"{limits.Queued} waiting tasks", RetryDelay)
        : null;

    private static Refused LimitReached(NamespaceLimits limits, string limitText, TimeSpan wait) =>
        new(RefusalReason.ResourceExhausted, "NAMESPACE_LIMIT",
        $"The namespace '{limits.Name}' has reached its limit of {limitText}. Try again later, or raise it with 'swim namespace set'.")
        { RetryAfter = wait };

    // The rate limit is a token bucket that holds one period's submissions. It is represented by the time at which it is full again.
    private Refused? ChargeRateLimit(Account account, NamespaceLimits limits)
    {
        if (limits.Rate == 0) return null;
        if (account.Rate != (limits.Rate, limits.PeriodMs))
            (account.Rate, account.RefilledAtTicks) = ((limits.Rate, limits.PeriodMs), long.MinValue);
        var period = TimeSpan.FromMilliseconds(Math.Min(limits.PeriodMs, int.MaxValue));
        var next = Math.Max(account.RefilledAtTicks, turn.Now.Ticks) + (period.Ticks / limits.Rate);
        if (next - turn.Now.After(period) is > 0 and var wait)
            return LimitReached(limits, $"{limits.Rate} submissions in {Workflows.DurationText.Of(period)}", new TimeSpan(wait));
        account.RefilledAtTicks = next;
        return null;
    }

    private bool IsExpired(long ticks) => turn.Now.Since(ticks) > EntryLifetime;

    private Account GetOrAddAccount(string name) => _accounts.GetValueOrDefault(name) ?? (_accounts[name] = new Account());

    private sealed class Account
    {
        /// <summary>The latest usage that each planner has reported, with the time of its arrival.</summary>
        public Dictionary<NodeId, (NamespaceUse Use, long Ticks)> Reports { get; } = [];

        /// <summary>The workflows that were admitted but aren't in a report yet, with the time of their admission.</summary>
        public Dictionary<WorkflowId, (NamespaceUse Use, long Ticks)> Admitted { get; } = [];

        /// <summary>The rate limit to which <c>RefilledAtTicks</c> applies.</summary>
        public (long Count, long PeriodMs) Rate { get; set; }

        /// <summary>The time at which the token bucket is full again.</summary>
        public long RefilledAtTicks { get; set; }
    }
}
