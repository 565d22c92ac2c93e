using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Enforces the limits of the namespaces for which the ring has chosen this node. An owner asks it before storing a new workflow in such a
/// namespace. Usage is the sum of the planners' reports and of the workflows that were admitted but aren't in a report yet. It is kept only
/// in memory, because planners repeat their reports. See docs/internals/execution.md.
/// </summary>
internal sealed class NamespaceAccounts(ReplicaCall call, CellStore store)
{
    // After this time, a planner that hasn't reported is assumed to be gone, and an admitted workflow that no report includes was never
    // stored.
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ComeBack = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Account> _accounts = new(StringComparer.Ordinal);

    public void OnReport(NodeId planner, UsageReport report)
    {
        if (!store.System.Limits.ContainsKey(report.Namespace)) return;
        var account = Open(report.Namespace);
        account.Reports[planner] = (report.Use, call.Now.Ticks);
        foreach (var id in report.Counted) account.Admitted.Remove(id);
    }

    /// <summary>
    /// Admits a workflow and returns the usage before it, or returns a rejection. A command without an ID only reads the usage.
    /// </summary>
    public Reply Admit(AdmitCommand command)
    {
        if (!store.System.Limits.TryGetValue(command.Namespace, out var limits)) return new NamespaceUse(0, 0);
        var account = Open(command.Namespace);
        var parts = account.Reports.Values.Concat(account.Admitted.Values).Select(static part => part.Use);
        var use = new NamespaceUse(parts.Sum(static part => part.Workflows), parts.Sum(static part => part.Queued));
        if (command.Id == default || account.Admitted.ContainsKey(command.Id)) return use;
        if ((WhyFull(limits, use) ?? Charge(account, limits)) is { } refusal) return refusal;
        account.Admitted[command.Id] = (new NamespaceUse(1, command.Tasks), call.Now.Ticks);
        return use;
    }

    /// <summary>Drops expired reports and admissions, and namespaces that no longer have limits.</summary>
    public void Tend()
    {
        foreach (var (name, account) in _accounts)
        {
            if (!store.System.Limits.ContainsKey(name)) _accounts.Remove(name);
            foreach (var old in account.Reports.Where(one => IsOld(one.Value.Ticks) || call.Placement.IsDown(one.Key)))
                account.Reports.Remove(old.Key);
            foreach (var old in account.Admitted.Where(one => IsOld(one.Value.Ticks))) account.Admitted.Remove(old.Key);
        }
    }

    private static Refused? WhyFull(NamespaceLimits limits, NamespaceUse use) =>
        limits.Workflows > 0 && use.Workflows >= limits.Workflows ? Full(limits, $"{limits.Workflows} running workflows", ComeBack)
        : limits.Queued > 0 && use.Queued >= limits.Queued ? Full(limits, $"{limits.Queued} waiting tasks", ComeBack)
        : null;

    private static Refused Full(NamespaceLimits limits, string what, TimeSpan wait) =>
        new(RefusalReason.ResourceExhausted, "NAMESPACE_LIMIT",
        $"The namespace '{limits.Name}' has reached its limit of {what}. Try again later, or raise it with 'swim namespace set'.")
        { RetryAfter = wait };

    // The rate limit is a token bucket that holds one period's submissions. It is represented by the time at which it is full again.
    private Refused? Charge(Account account, NamespaceLimits limits)
    {
        if (limits.Rate == 0) return null;
        if (account.Rate != (limits.Rate, limits.PeriodMs))
            (account.Rate, account.FullTicks) = ((limits.Rate, limits.PeriodMs), long.MinValue);
        var period = TimeSpan.FromMilliseconds(Math.Min(limits.PeriodMs, int.MaxValue));
        var next = Math.Max(account.FullTicks, call.Now.Ticks) + (period.Ticks / limits.Rate);
        if (next - call.Now.After(period) is > 0 and var wait)
            return Full(limits, $"{limits.Rate} submissions in {Workflows.DurationText.Of(period)}", new TimeSpan(wait));
        account.FullTicks = next;
        return null;
    }

    private bool IsOld(long ticks) => call.Now.Since(ticks) > Life;

    private Account Open(string name) => _accounts.GetValueOrDefault(name) ?? (_accounts[name] = new Account());

    private sealed class Account
    {
        public Dictionary<NodeId, (NamespaceUse Use, long Ticks)> Reports { get; } = [];

        public Dictionary<WorkflowId, (NamespaceUse Use, long Ticks)> Admitted { get; } = [];

        public (long Count, long PeriodMs) Rate { get; set; }

        public long FullTicks { get; set; }
    }
}
