using Swim.Client;
using Swim.Client.Jobs;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// Starts runs of <see cref="Checkout"/> in waves, and then compares their ends with the ledger. The script begins wave N by making the file
/// <c>wave-N</c>. A third of the runs get their verdict only with the next wave, so each fault meets open runs, however late it comes.
/// </summary>
internal sealed class Customers(IReadOnlyList<ServerAddress> servers, string folder, TimeSpan patience) : IDisposable
{
    private const int RejectOneIn = 4;
    private const int HoldOneIn = 3;
    private const int VerdictWithinMs = 2_000;
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(60);

    private readonly Callers _callers = new(servers, TimeSpan.FromSeconds(5));

    /// <summary>Returns true if all runs have ended as their verdicts say, and each effect has one key.</summary>
    public async Task<bool> RunAsync(int runs, int waves)
    {
        var orders = new List<Task<string>>();
        for (var number = 0; number < runs; number++)
        {
            var wave = 1 + (number * waves / runs);
            await AwaitWaveAsync(wave).ConfigureAwait(false);
            orders.Add(OrderAsync(number, wave));
            await Task.Delay(Pace).ConfigureAwait(false);
        }

        var ids = await Task.WhenAll(orders).ConfigureAwait(false);
        using var limit = new CancellationTokenSource(patience);
        var ends = await Task.WhenAll(ids.Select(id => EndOfAsync(id, limit.Token))).ConfigureAwait(false);
        var entries = new Ledger(Path.Combine(folder, "ledger")).Read();
        var faults = ends.Select((end, number) => Audit(number, end, entries)).OfType<string>().ToList();
        foreach (var fault in faults) await Console.Error.WriteLineAsync(fault).ConfigureAwait(false);
        return faults.Count == 0;
    }

    public void Dispose() => _callers.Dispose();

    private static string NameOf(int number) => $"order-{number}";

    private static bool IsApproved(int number) => number % RejectOneIn != 0;

    private static string? Audit(int number, Workflow end, ILookup<(string Order, string Kind), LedgerEntry> entries)
    {
        var order = NameOf(number);
        var (due, undue) = IsApproved(number) ? ("shipped", "refunded") : ("refunded", "shipped");
        if (Of("quoted") is not [_]) return Fault("was not quoted under exactly one key");
        if (Of("charged") is not [var charge]) return Fault("was not charged under exactly one key");
        if (Of(due) is not [var last] || last.Detail != charge.Key) return Fault($"was not {due} once for its charge");
        if (Of(undue) is not []) return Fault($"was {undue}");
        var hasItsEnd = IsApproved(number)
            ? end.State == WorkflowState.Succeeded && end.OutputJson == $"\"{charge.Key}\""
            : end is { State: WorkflowState.Failed, Rollback.Undone: 1, Tasks: [{ Error.Code: Checkout.Rejected }] };
        return hasItsEnd ? null : Fault("has the wrong end");

        LedgerEntry[] Of(string kind) => [.. entries[(order, kind)]];

        string Fault(string what) =>
            $"{order} {what}: {end} {string.Join(' ', entries.SelectMany(static same => same).Where(entry => entry.Order == order))}";
    }

    private async Task<string> OrderAsync(int number, int wave)
    {
        var order = NameOf(number);
        var run = await InsistAsync(client => client.EnqueueAsync((Checkout shop) => shop.RunAsync(order), new() { Key = order }))
            .ConfigureAwait(false);
        if (number % HoldOneIn == 0) await AwaitWaveAsync(wave + 1).ConfigureAwait(false);
        await Task.Delay(Random.Shared.Next(VerdictWithinMs)).ConfigureAwait(false);
        var verdict = new SignalWorkflowRequest
        {
            WorkflowId = run.Workflow.Id,
            Name = Checkout.Verdict.Name,
            EventId = order,
            PayloadJson = IsApproved(number) ? "true" : "false",
        };
        await InsistAsync(client => client.SignalAsync(verdict)).ConfigureAwait(false);
        return run.Workflow.Id;
    }

    // Past the limit it returns the run as it stands, and says what that waits for.
    private async Task<Workflow> EndOfAsync(string id, CancellationToken limit)
    {
        while (true)
        {
            var run = await InsistAsync(client => client.GetAsync(id, cancel: CancellationToken.None)).ConfigureAwait(false);
            if (run.FinishedUnixMs > 0) return run;
            if (limit.IsCancellationRequested)
            {
                var why = await InsistAsync(client => client.ExplainAsync(id, cancel: CancellationToken.None)).ConfigureAwait(false);
                await Console.Error.WriteLineAsync($"{why}").ConfigureAwait(false);
                return run;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task<T> InsistAsync<T>(Func<SwimClient, Task<T>> call)
    {
        Task<T>? last = null;
        await _callers.InsistAsync(client => last = call(client)).ConfigureAwait(false);
        return await last!.ConfigureAwait(false);
    }

    private async Task AwaitWaveAsync(int wave)
    {
        using var limit = new CancellationTokenSource(patience);
        while (!File.Exists(Path.Combine(folder, $"wave-{wave}"))) await Task.Delay(Pace, limit.Token).ConfigureAwait(false);
    }
}
