using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Serialization;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>What became of the schedule of a mixed load.</summary>
/// <param name="Ticks">Those that had an effect.</param>
/// <param name="TicksMissed">Those between the first and the last that had none.</param>
/// <param name="TicksDoubled">Those whose effect was taken under several keys.</param>
/// <param name="TicksEarly">Those whose effect came more than the allowed error of a clock before their time.</param>
/// <param name="ListsWrong">Nodes that do not list exactly one run for each tick, and that as succeeded.</param>
internal sealed record TickVerdict(int Ticks, int TicksMissed, int TicksDoubled, int TicksEarly, int ListsWrong)
{
    [JsonIgnore]
    public bool IsOk => this is { Ticks: > 0, TicksMissed: 0, TicksDoubled: 0, TicksEarly: 0, ListsWrong: 0 };
}

/// <summary>Compares the effects of a schedule's ticks with the calendar, and with the runs that each node lists.</summary>
internal sealed class TickCheck(IReadOnlyList<SwimClient> clients, Ticker ticker, long clocksAheadMs)
{
    // A node finds that its clock is off by half a second only when it next asks the others.
    public const long EarlyMsMax = 1_000;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Looks again while runs may still be under way, for at most <paramref name="patience"/>.</summary>
    public async Task<TickVerdict> CheckAsync(TimeSpan patience)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            var verdict = await LookAsync().ConfigureAwait(false);
            if (verdict is { ListsWrong: 0, TicksMissed: 0 } || watch.Elapsed > patience) return verdict;
            await Task.Delay(Pause).ConfigureAwait(false);
        }
    }

    private static long TimeOf(string effect) =>
        DateTimeOffset.Parse(Path.GetFileName(effect), CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();

    private async Task<TickVerdict> LookAsync()
    {
        var listed = await Task.WhenAll(clients.Select(SucceededRunsAsync)).ConfigureAwait(false);
        var effects = Directory.Exists(ticker.Folder) ? Directory.GetDirectories(ticker.Folder) : [];
        var taken = effects.Where(static effect => Sink.Keys(effect) > 0).ToList();
        var due = taken.Count == 0 ? 0 : 1 + ((taken.Max(TimeOf) - taken.Min(TimeOf)) / (1_000 * Ticker.PeriodSeconds));
        return new TickVerdict(
            taken.Count,
            (int)due - taken.Count,
            taken.Count(static effect => Sink.Keys(effect) > 1),
            taken.Count(effect => Sink.TakenAt(effect) + clocksAheadMs < TimeOf(effect) - EarlyMsMax),
            listed.Count(runs => runs != taken.Count));
    }

    // Null if the list is incomplete, or has a run that did not succeed.
    private async Task<int?> SucceededRunsAsync(SwimClient client)
    {
        var request = new ListWorkflowsRequest { Labels = { $"schedule={ticker.Name}" }, PageSize = 1_000 };
        var runs = 0;
        try
        {
            do
            {
                var page = await client.ListAsync(request).ConfigureAwait(false);
                if (page.Incomplete || page.Workflows.Any(static run => run.State != WorkflowState.Succeeded)) return null;
                runs += page.Workflows.Count;
                request.PageToken = page.NextPageToken;
            }
            while (request.PageToken.Length > 0);
            return runs;
        }
        catch (SwimException)
        {
            return null;
        }
    }
}
