using System.Diagnostics;
using System.Runtime.InteropServices;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// Orders that reserve, charge and ship, until SIGTERM; then the audit. Half of all shipments fail by chance, so the sides of a cut
/// disagree, and some orders are cancelled. The bank is a folder: <c>KEY.paid</c> names the order, and <c>KEY.back</c> has the key of each
/// refund.
/// </summary>
internal sealed class Payments(IReadOnlyList<ServerAddress> servers, string bank, TimeSpan patience) : IDisposable
{
    private const int CancelOneIn = 7;
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(400);

    private readonly List<SwimClient> _clients = [.. servers.Select(static server => new SwimClient(new() { Servers = [server] }))];

    /// <summary>True where the books are right, and some orders were shipped and some refunded.</summary>
    public async Task<bool> RunAsync()
    {
        var orders = await Task.WhenAll(await PlaceAsync().ConfigureAwait(false)).ConfigureAwait(false);
        using var limit = new CancellationTokenSource(patience);
        var ends = new Dictionary<string, Workflow>();
        var waited = Stopwatch.StartNew();
        string[] paid;
        List<string> faults;

        // Until the sides have merged, all nodes can show the end that only one side has had.
        do
        {
            await Task.Delay(Pace).ConfigureAwait(false);
            foreach (var (tag, id) in orders) ends[tag] = await EndOfAsync(id, limit.Token).ConfigureAwait(false);
            // A payment that was cancelled just as it began leaves an empty file.
            paid = [.. Directory.GetFiles(bank, "*.paid").Where(static file => new FileInfo(file).Length > 0)];
            faults = [.. paid.Select(file => Audit(file, ends)).OfType<string>()];
        }
        while (faults.Count > 0 && waited.Elapsed < patience / 4);

        foreach (var fault in faults) await Console.Error.WriteLineAsync(fault).ConfigureAwait(false);
        var (shipped, back) = (ends.Values.Count(static end => end.State == WorkflowState.Succeeded), Directory.GetFiles(bank, "*.back"));
        var repeated = back.Count(static file => File.ReadAllLines(file).Length > 1);
        await Console.Error.WriteLineAsync(
            $"{ends.Count} orders, {shipped} shipped; {paid.Length} payments, {back.Length} refunded, {repeated} of them asked for again; "
            + $"{faults.Count} wrong").ConfigureAwait(false);
        return faults.Count == 0 && shipped > 0 && back.Length > 0;
    }

    public void Dispose() => _clients.ForEach(static client => client.Dispose());

    private static string? Audit(string file, Dictionary<string, Workflow> ends)
    {
        var (key, back) = (Path.GetFileNameWithoutExtension(file), Path.ChangeExtension(file, "back"));
        var order = ends[File.ReadLines(file).First()];
        var refunds = File.Exists(back) ? File.ReadAllLines(back).Distinct().Count() : 0;
        var isReported = order.Rollback?.Effects.Any(effect => effect.Key == key && effect.State == EffectState.Unknown) == true;
        var isRight = order.State == WorkflowState.Succeeded ? refunds == 0 : refunds == 1 || (refunds == 0 && isReported);
        return isRight ? null : $"{key} was refunded under {refunds} keys: {order}";
    }

    private async Task<List<Task<(string Tag, string Id)>>> PlaceAsync()
    {
        var isOver = false;
        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => context.Cancel = isOver = true);
        var orders = new List<Task<(string, string)>>();
        while (!Volatile.Read(ref isOver))
        {
            orders.Add(OrderAsync(orders.Count));
            await Task.Delay(Pace).ConfigureAwait(false);
        }

        return orders;
    }

    // To any node, and to others with the same key until one answers.
    private async Task<(string Tag, string Id)> OrderAsync(int number)
    {
        var tag = $"order-{number}";
        using var client = new SwimClient(new() { Servers = [.. servers.Shuffle()], CallTimeout = patience });
        var request = new SubmitWorkflowRequest { Document = Document(tag), IdempotencyKey = tag };
        var run = await RetryAsync(() => client.StartAsync(request)).ConfigureAwait(false);
        if (number % CancelOneIn != 0) return (tag, run.Id);
        await Task.Delay(Random.Shared.Next(2_000)).ConfigureAwait(false);
        await RetryAsync(() => run.CancelAsync()).ConfigureAwait(false);
        return (tag, run.Id);
    }

    // The side with most owners denies what the other side has accepted, until that is copied. A lost order stays unknown, and fails.
    private async Task<T> RetryAsync<T>(Func<Task<T>> call)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (SwimException failure) when ((failure.Retryable || failure.Code == "NOT_FOUND") && waited.Elapsed < patience)
            {
                await Task.Delay(Pace).ConfigureAwait(false);
            }
        }
    }

    // A merge may still change an end, so all nodes have to show the same.
    private async Task<Workflow> EndOfAsync(string id, CancellationToken limit)
    {
        while (true)
        {
            var shown = await Task.WhenAll(_clients.Select(client => RetryAsync(() => client.WaitAsync(id, cancel: limit))))
                .ConfigureAwait(false);
            if (shown.DistinctBy(static one => (one.State, one.Rollback)).Count() == 1) return shown[0];
            await Task.Delay(Pace, limit).ConfigureAwait(false);
        }
    }

    private string Document(string tag) => $$"""
        name: {{tag}}
        tasks:
          - { id: reserve, {{Payment(tag, "skip")}} }
          - { id: charge, depends_on: [reserve], {{Payment(tag, "run")}} }
          - id: ship
            depends_on: [charge]
            tool: shell:exec
            arguments: { argv: [sh, -c, 'sleep 3; test $(($$ % 2)) = 0'] }
        """;

    private string Payment(string tag, string ifUnknown)
    {
        var pay = $@"echo {tag} >>{bank}/$SWIM_IDEMPOTENCY_KEY.paid; sleep 0.3";
        var refund = $@"test ! -e {bank}/$0.paid || echo $SWIM_IDEMPOTENCY_KEY >>{bank}/$0.back; sleep 0.3";
        return $$"""tool: "shell:exec", arguments: { argv: [sh, -c, '{{pay}}'] }, """
            + $$"""compensate: { tool: "shell:exec", if_unknown: {{ifUnknown}}, arguments: { argv: [sh, -c, '{{refund}}', $UNDO.key] } }""";
    }
}
