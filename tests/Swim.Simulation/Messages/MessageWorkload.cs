using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>Starts two accounts, the workflow methods and clients that send messages to them, and the operators of all of these.</summary>
internal sealed class MessageWorkload(MethodLedger ledger, TimeSpan from, TimeSpan until)
{
    private const int Senders = 5;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(ledger.Cluster, "messages");
    private readonly MessageLog _log = new(ledger);
    private readonly List<Entity> _senders = [.. Enumerable.Range(0, Senders).Select(static index => new Entity($"sender-{index}", false))];

    private Prng Chance => _caller.Prng;

    private Simulator Cluster => ledger.Cluster;

    private TimeSpan Remaining => until - Cluster.Elapsed;

    public EntityWork Start()
    {
        Cluster.World.Observers.Add(_log);
        _caller.After(from - Second, () => _caller.Repeat(Second / 2, () =>
        {
            OpenAccount();
            return _log.Opened.Runs.Count == 0 && Remaining > Second;
        }));

        // The accounts outlive the senders, so that only a cancellation of an account can justify a rejected message.
        foreach (var account in _log.Accounts)
            new EntityOperator(ledger, account).CloseAfter(until, () => _senders.TrueForAll(HasFinished));
        List<Entity> all = [.. _log.Accounts, .. _senders];
        foreach (var entity in all.Where(_ => Chance.Chance(250))) new EntityPauser(ledger, entity).Start(from, until);
        return new EntityWork(all, Promises.OfMessages(_log));
    }

    private static bool HasFinished(Entity sender) => sender.Runs.TrueForAll(static run => run.HasEnded || run.IsMissing);

    // A message to an account that doesn't exist is rejected, so the senders start after the account's first decision.
    private void OpenAccount()
    {
        var first = Submit(_log.Opened, MessageDocuments.AccountInput($"{Chance.NextUInt64():x}"));
        _caller.Repeat(Second / 2, () =>
        {
            if (Remaining < Second) return false;
            if (ledger.HeadOf(first) is null) return true;
            StartSenders(first.Id);
            return false;
        });
    }

    private void StartSenders(WorkflowId opened)
    {
        foreach (var account in _log.Accounts.Where(_ => Chance.Chance(600)))
            new EntitySender(ledger, account, $"client of {account}", static () => { }) { HasCustomIds = true }.Start(TimeSpan.Zero);
        foreach (var (index, sender) in _senders.Index())
        {
            // The first senders race to start the implicit account.
            var delay = index < 2 ? TimeSpan.Zero : Chance.Between(TimeSpan.Zero, Remaining * 0.7);
            var input = SenderProgram.InputOf($"{Chance.NextUInt64():x}", runsLeft: Chance.Next(4), Chance.Chance(400) ? opened : null);
            _caller.After(delay, () => Submit(sender, input));
            if (Chance.Chance(600)) new EntityOperator(ledger, sender).Interfere(delay, delay + (Remaining * 0.3));
        }

        // A message would start the implicit account again once its key has expired, so only the other account is cancelled.
        if (Chance.Chance(300)) _caller.After(Chance.Between(Remaining / 3, Remaining), StopOpenedAccount);
    }

    private void StopOpenedAccount()
    {
        var client = new MethodClient(ledger, _log.Opened.Runs[^1]);
        if (Chance.Chance(700)) client.Cancel();
        else client.Force(keepsEffects: Chance.Chance(300));
    }

    private EntityRun Submit(Entity entity, byte[] input)
    {
        var run = new EntityRun(entity, MessageDocuments.FirstRun(entity.Key, input));
        entity.Runs.Add(run);
        new MethodClient(ledger, run).Submit();
        return run;
    }
}
