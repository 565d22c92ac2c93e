using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Counts the work that this node has stored beyond one limit, because an open workflow (the sender) sent it. The allowance is small, and
/// is used again as that work finishes. So senders continue at the pace of their recipients. Design: docs/internals/full-nodes.md.
/// </summary>
/// <param name="turn">The current turn.</param>
/// <param name="store">The node's cells.</param>
/// <param name="memory">The memory of this node and of the other owners.</param>
/// <param name="countMax">The most entries that fit, however small they are.</param>
internal sealed class Allowance(TurnContext turn, CellStore store, OwnerMemoryMonitor memory, long countMax)
{
    // This is longer than the longest delay between two tries of a message.
    private static readonly TimeSpan SenderTimeout = TimeSpan.FromSeconds(10);

    // The delay between two recounts grows with their length, so that they take a fixed share of the time.
    private static readonly TimeSpan PausePerEntry = TimeSpan.FromMicroseconds(25);

    private readonly Dictionary<WorkflowId, Account> _accountBySender = [];
    private readonly HashSet<WorkflowId> _recipients = [];
    private readonly long _initialBytes = memory.HeldBytes - memory.Overdraft.Bytes;

    // The weight of the entries that count against all senders.
    private long _sharedWeight;
    private long _recountTicks;

    private MemoryShares Shares => store.Resources.Shares;

    // Two kinds of entries shouldn't count against other senders: a sender's first one, which replaces the sender, and a recipient that
    // waits and may never finish, such as an entity. Those entries accumulate, so they are exempt only while all allowances still fit
    // below the level at which results fail, or while finished senders make up for them.
    private bool AllowsExemptions => memory.HeldBytes - memory.Overdraft.Bytes
        < Math.Max(Shares.ThresholdOf(MemoryPressure.Severe) - (2 * Shares.GrowthStep), _initialBytes);

    public bool HasRecipient(WorkflowId root) => _recipients.Contains(root);

    /// <summary>Returns true if the sender may add one more entry, of any size, to the bucket.</summary>
    public bool HasRoom(WorkflowId sender, int bucket)
    {
        var account = _accountBySender.GetValueOrDefault(sender);
        account?.LastTryTicks = turn.Now.Ticks;
        if (turn.Now.Ticks >= _recountTicks) Recount();

        // Senders that have begun may use twice the size, so that some of them finish before new ones take the rest.
        var size = SizeIn(bucket);
        if (account is { Entries.Count: > 0 }) return _sharedWeight < 2 * size && account.Weight < size / 2;
        return AllowsExemptions || _sharedWeight < size;
    }

    /// <summary>Counts a stored workflow, or a signal to it if <paramref name="signalBytes"/> isn't null.</summary>
    public void Add(WorkflowId sender, WorkflowCells recipient, long? signalBytes = null)
    {
        if (!_accountBySender.TryGetValue(sender, out var account)) _accountBySender[sender] = account = new Account();
        var entry = new Entry(recipient.RootId, signalBytes);
        account.LastTryTicks = turn.Now.Ticks;
        Count(account, entry, recipient, isShared: account.Entries.Count > 0 || !AllowsExemptions);
    }

    // Each owner of a bucket may admit work that all of them store.
    private long SizeIn(int bucket) => Shares.GrowthStep / Math.Max(1, turn.Placement.ActingOwners(bucket).Length);

    private void Count(Account account, Entry entry, WorkflowCells recipient, bool isShared)
    {
        var weight = Math.Max(entry.SignalBytes ?? recipient.TreeBytes, SizeIn(recipient.Bucket) / countMax);
        account.Entries.Add(entry);
        account.Weight += weight;
        if (isShared) _sharedWeight += weight;
        _recipients.Add(entry.Recipient);
    }

    private void Recount()
    {
        var (allowsExemptions, visited) = (AllowsExemptions, 0L);
        _sharedWeight = 0;
        _recipients.Clear();
        foreach (var (sender, account) in _accountBySender)
        {
            var (entries, hasStopped) = (account.Entries, turn.Now.Since(account.LastTryTicks) >= SenderTimeout);
            (account.Entries, account.Weight) = ([], 0);
            visited += entries.Count;
            foreach (var entry in entries)
            {
                if (store.Find(entry.Recipient) is not { } recipient || !IsOutstanding(recipient)) continue;
                var isShared = !allowsExemptions || (account.Entries.Count > 0 && !IsWaiting(recipient));
                if (isShared || !hasStopped) Count(account, entry, recipient, isShared);
            }

            if (account.Entries.Count == 0) _accountBySender.Remove(sender);
        }

        store.Budget.Spend(visited * TurnBudget.ItemCost);
        _recountTicks = turn.Now.After(new TimeSpan(visited * PausePerEntry.Ticks));
    }

    // Quick jobs must not outrun the archiver. But it ignores small amounts, so a finished job counts only while the archiver is at work.
    private bool IsOutstanding(WorkflowCells recipient) => DerivedRun.Of(recipient).IsOpen || memory.IsArchivingForSpace(recipient.Bucket);

    private bool IsWaiting(WorkflowCells recipient) =>
        TreeActivity.Of(recipient, turn.Now.WallMs).Due.Activity is RunActivity.Waiting or RunActivity.Scheduled;

    private readonly record struct Entry(WorkflowId Recipient, long? SignalBytes);

    private sealed class Account
    {
        public List<Entry> Entries { get; set; } = [];

        /// <summary>The weight of all entries, including the exempt ones.</summary>
        public long Weight { get; set; }

        public long LastTryTicks { get; set; }
    }
}
