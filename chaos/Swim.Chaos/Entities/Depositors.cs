using System.Collections.Concurrent;
using Swim.Client;
using Swim.Client.Workflows;

namespace Swim.Chaos;

/// <summary>
/// Sends deposits to accounts, and then checks their statements. Wave N begins when the file <c>wave-N</c> exists in the folder. The files
/// <c>begun</c> and <c>finished</c> grow by one byte for each deposit.
/// </summary>
internal sealed class Depositors(IReadOnlyList<ServerAddress> servers, string folder, TimeSpan timeout) : IDisposable
{
    private const int SendersPerAccount = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    // One client fails over. Each of the others has a single instance, so its calls throw while that instance is down or cut off.
    private readonly SwimClient[] _clients = [ClientOf(servers), .. servers.Select(static server => ClientOf([server]))];
    private readonly ConcurrentBag<SentDeposit> _sent = [];
    private readonly ConcurrentDictionary<string, int> _counts = new();
    private int _lastId;

    /// <summary>Prints lines of the form <c>NAME COUNT</c>, and returns whether every statement is correct.</summary>
    public async Task<bool> RunAsync(int accounts, int waves, int waveSize)
    {
        var senders = Enumerable.Range(0, accounts * SendersPerAccount).Select(sender => SendAllAsync(sender, waves, waveSize));
        await Task.WhenAll(senders).ConfigureAwait(false);
        var sent = _sent.ToLookup(static one => one.Sender / SendersPerAccount);
        for (var account = 0; account < accounts; account++)
        {
            var entity = AccountOf(_clients[0], account);
            var statement = await RepeatAsync($"reading {entity}", () => entity.AskAsync(OldAccount.Read)).ConfigureAwait(false);
            var violations = DepositCheck.Violations(statement, sent[account]).ToList();
            foreach (var violation in violations) await Console.Error.WriteLineAsync($"{entity}: {violation}").ConfigureAwait(false);
            Count("violations", violations.Count);
            Count("exact_balances", violations.Count == 0 ? 1 : 0);
            Count("runs", statement.Runs);
            Count("handled_by_version_2", statement.Audits);
            Count("uncertain_and_applied", sent[account].Count(one => one.IsUncertain && statement.Deposits.Contains(one.Deposit.Id)));
        }

        foreach (var (name, count) in _counts.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
            Console.WriteLine($"{name} {count}");
        return _counts["violations"] == 0;
    }

    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
    }

    // The timeouts are shorter than the faults, so that calls throw with an unknown outcome.
    private static SwimClient ClientOf(IReadOnlyList<ServerAddress> servers) =>
        new(new SwimClientOptions { Servers = servers, CallTimeout = TimeSpan.FromSeconds(8), FollowPatience = TimeSpan.FromSeconds(3) });

    private static SwimEntity AccountOf(SwimClient client, int number) =>
        client.Entity($"account-{number}", (OldAccount account) => account.RunAsync(new()));

    private async Task SendAllAsync(int sender, int waves, int waveSize)
    {
        var account = AccountOf(_clients[sender % _clients.Length], sender / SendersPerAccount);
        for (int id; (id = Interlocked.Increment(ref _lastId)) <= waves * waveSize;)
        {
            var wave = Path.Combine(folder, $"wave-{((id - 1) / waveSize) + 1}");
            do await Task.Delay(Pause * 2 * Random.Shared.NextDouble()).ConfigureAwait(false);
            while (!File.Exists(wave));

            Mark("begun");
            var sent = new SentDeposit(new Deposit(id, Random.Shared.Next(1, 1_000)), sender, IsUncertain: false, Reply: null);
            var (isRequest, isRepeated) = (id % 2 == 0, id % 8 >= 2);
            Count($"{(isRepeated ? "repeatable" : "plain")}_{(isRequest ? "requests" : "signals")}");
            var sending = isRepeated ? SendUntilAcknowledgedAsync(account, sent, isRequest) : SendOnceAsync(account, sent, isRequest);
            _sent.Add(await sending.ConfigureAwait(false));
            Mark("finished");
        }
    }

    private async Task<SentDeposit> SendUntilAcknowledgedAsync(SwimEntity account, SentDeposit sent, bool isRequest)
    {
        var eventId = $"deposit-{sent.Deposit.Id}";
        var run = await RepeatAsync($"starting {account}", () => account.StartAsync()).ConfigureAwait(false);
        return await RepeatAsync($"{eventId} to run {run.Id} of {account}", async () =>
        {
            if (isRequest) return sent with { Reply = await run.AskAsync(OldAccount.Credit, sent.Deposit, eventId).ConfigureAwait(false) };
            var response = await run.SignalAsync(OldAccount.Deposited, sent.Deposit, eventId).ConfigureAwait(false);
            Count("duplicate_signals_recognized", response.Existing ? 1 : 0);
            return sent;
        }).ConfigureAwait(false);
    }

    private async Task<SentDeposit> SendOnceAsync(SwimEntity account, SentDeposit sent, bool isRequest)
    {
        try
        {
            if (isRequest) return sent with { Reply = await account.AskAsync(OldAccount.Credit, sent.Deposit).ConfigureAwait(false) };
            await account.SignalAsync(OldAccount.Deposited, sent.Deposit).ConfigureAwait(false);
            return sent;
        }
        catch (SwimException failure)
        {
            await NoteAsync($"deposit {sent.Deposit.Id} to {account}", failure).ConfigureAwait(false);
            Count("uncertain");
            return sent with { IsUncertain = true };
        }
    }

    private async Task<T> RepeatAsync<T>(string what, Func<Task<T>> call)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (true)
        {
            try
            {
                return await call().WaitAsync(limit.Token).ConfigureAwait(false);
            }
            catch (SwimException failure) when (!limit.IsCancellationRequested)
            {
                await NoteAsync(what, failure).ConfigureAwait(false);
                Count("repeated_calls");
                await Task.Delay(Pause).ConfigureAwait(false);
            }
        }
    }

    // No account ever finishes, so a permanent error is a violation even if a later call succeeds.
    private async Task NoteAsync(string what, SwimException failure)
    {
        Count($"threw_{failure.Code}");
        if (failure.Retryable) return;
        Count("violations");
        await Console.Error.WriteLineAsync($"{what} failed permanently: {failure.Code}: {failure.Message}").ConfigureAwait(false);
    }

    private void Count(string name, int more = 1) => _counts.AddOrUpdate(name, more, (_, count) => count + more);

    private void Mark(string file)
    {
        lock (_sent) File.AppendAllText(Path.Combine(folder, file), ".");
    }
}
