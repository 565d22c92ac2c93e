using System.Diagnostics;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// After the heal: what was acked must be there, finished, with the one right answer, the same from every node, and its effect must
/// have happened once.
/// </summary>
internal sealed class SetChecker(IReadOnlyList<ServerAddress> servers, IReadOnlyList<Operation> history, string sink, TimeSpan patience)
{
    private const int Concurrency = 16;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <summary>How far the clocks of all nodes were set ahead of this machine's.</summary>
    public long ClocksAheadMs { get; init; }

    public async Task<Scorecard> CheckAsync(string scenario, bool isMajority, long detectMs)
    {
        var acked = history.Where(static operation => operation.WorkflowId is not null).ToLookup(static operation => operation.Tag);
        var ends = new List<End>();
        using var slots = new SemaphoreSlim(Concurrency);
        var clients = servers.Select(static server => new SwimClient(new SwimClientOptions { Servers = [server] })).ToList();
        foreach (var end in await Task.WhenAll(acked.Select(operations => EndOfAsync(clients, operations.Key, operations.First().WorkflowId!, slots))).ConfigureAwait(false)) ends.Add(end);
        var disagreeing = await DisagreeingMergesAsync(clients).ConfigureAwait(false);
        var schedule = await ScheduleAsync(clients).ConfigureAwait(false);
        clients.ForEach(static client => client.Dispose());
        var kinds = acked.CountBy(static operations => Kind.Of(operations.Key).Name).ToDictionary();
        var scores = ScoresOf(scenario, acked, ends, disagreeing, detectMs) with { Kinds = kinds, Schedule = schedule };
        var isMixRight = schedule is null || (schedule.IsOk && kinds.Count == Kind.All.Count);
        var isOk = isMixRight
            && (scores.OverlappingRuns == 0 || !isMajority)
            && scores is { Acked: > 0, Lost: 0, WrongOutput: 0, Disagreeing: 0, ManyIds: 0 }
            && scores is { DoubleEffects: 0, MissingEffects: 0, FalselyTold: 0, MergesDisagreeing: 0, ConvergeMs: >= 0 };
        return new Scorecard(scenario, isOk, scores);
    }

    // Only a mixed load has one.
    private async Task<TickVerdict?> ScheduleAsync(List<SwimClient> clients)
    {
        if (history.FirstOrDefault(static operation => Kind.Of(operation.Tag) != Kind.Plain) is not { } mixed) return null;
        var ticks = new TickCheck(clients, new Ticker(Kind.RunOf(mixed.Tag), sink), ClocksAheadMs);
        return await ticks.CheckAsync(patience - _watch.Elapsed).ConfigureAwait(false);
    }

    private Scores ScoresOf(string scenario, ILookup<string, Operation> acked, List<End> ends, int mergesDisagreeing, long detectMs)
    {
        var submitted = history.Select(static operation => operation.Tag).Distinct().Count();
        var due = Poisoning.IsPossibleIn(scenario) ? ends.FindAll(static end => !end.Shown.All(Poisoning.Explains)) : ends;
        var lost = due.Count(static end => end.IsLost);
        var waits = acked.SelectMany(static operations => operations).Select(static operation => operation.ElapsedMs).Order().ToList();
        var effects = EffectsOf(ends);
        Complain(due);
        return new Scores(
            submitted,
            acked.Count,
            submitted - acked.Count,
            lost,
            ends.Count - due.Count,
            due.Count(static end => end.IsWrong),
            ends.Count(static end => !end.Agree),
            acked.Count(static operations => operations.Select(static operation => operation.WorkflowId).Distinct().Count() > 1),
            effects.Count(static effect => Sink.Keys(effect) > 1),
            EffectsOf(due).Count(static effect => Sink.Keys(effect) == 0),
            effects.Sum(static effect => Math.Max(0, Sink.Attempts(effect).Count - 1)),
            effects.Sum(static effect => Stale(Sink.Attempts(effect))),
            ends.Sum(static end => Math.Max(0, end.EffectsTold - 1)),
            ends.Count(end => end.EffectsTold > Math.Max(1, Sink.Attempts(Path.Combine(sink, end.Tag)).Count)),
            mergesDisagreeing,
            effects.Sum(Sink.Overlaps),
            detectMs,
            lost == 0 ? (long)_watch.Elapsed.TotalMilliseconds : -1,
            waits.Count == 0 ? -1 : waits[(int)(waits.Count * 0.99)]);
    }

    private static void Complain(List<End> ends)
    {
        foreach (var end in ends.Where(static end => !end.Agree || end.IsLost || end.IsWrong).Take(3))
        {
            Console.Error.WriteLine($"{end.Tag} has not ended rightly on every node:");
            foreach (var shown in end.Shown.Select(static workflow => workflow?.ToString() ?? "not shown").Distinct()) Console.Error.WriteLine("  " + shown);
        }
    }

    // Of how many workflows two nodes tell different merges. They are asked again for a while where a list is incomplete or two differ.
    private async Task<int> DisagreeingMergesAsync(List<SwimClient> clients)
    {
        while (true)
        {
            var told = await Task.WhenAll(clients.Select(MergesAsync)).ConfigureAwait(false);
            var disagreeing = Disagreeing([.. told.Select(static one => one.Merges)]);
            if (_watch.Elapsed > patience || (disagreeing == 0 && told.All(static one => one.IsWhole))) return disagreeing;
            await Task.Delay(Pause).ConfigureAwait(false);
        }
    }

    private static int Disagreeing(List<Dictionary<string, MergeReport>> told) =>
        told.SelectMany(static merges => merges.Keys).Distinct()
            .Count(id => told.Any(merges => !told[0].TryGetValue(id, out var first) || !merges.TryGetValue(id, out var one) || !one.Equals(first)));

    private static async Task<(Dictionary<string, MergeReport> Merges, bool IsWhole)> MergesAsync(SwimClient client)
    {
        var told = new Dictionary<string, MergeReport>(StringComparer.Ordinal);
        var (page, isWhole) = (new ListMergesResponse(), true);
        do
        {
            page = await MergesPageAsync(client, page.NextPageToken).ConfigureAwait(false);
            isWhole &= !page.Incomplete;
            foreach (var workflow in page.Workflows) told[workflow.WorkflowId] = workflow.Merges;
        }
        while (page.NextPageToken.Length > 0);
        return (told, isWhole);
    }

    // A node that does not answer now has an incomplete list.
    private static async Task<ListMergesResponse> MergesPageAsync(SwimClient client, string token)
    {
        try
        {
            return await client.MergesAsync(new ListMergesRequest { PageSize = 100, PageToken = token }).ConfigureAwait(false);
        }
        catch (SwimException)
        {
            return new ListMergesResponse { Incomplete = true };
        }
    }

    private async Task<End> EndOfAsync(List<SwimClient> clients, string tag, string id, SemaphoreSlim slots)
    {
        await slots.WaitAsync().ConfigureAwait(false);
        try
        {
            while (true)
            {
                var shown = new Workflow?[clients.Count];
                for (var i = 0; i < clients.Count; i++) shown[i] = await ShownAsync(clients[i], id).ConfigureAwait(false);
                var end = new End(tag, shown);
                if ((end.Agree && shown[0]!.State.HasEnded()) || _watch.Elapsed > patience) return end;
                await Task.Delay(Pause).ConfigureAwait(false);
            }
        }
        finally
        {
            slots.Release();
        }
    }

    private static async Task<Workflow?> ShownAsync(SwimClient client, string id)
    {
        try
        {
            var workflow = await client.GetAsync(id).ConfigureAwait(false);
            // What a node knows of the others' disks, and no part of the workflow: nodes may know different things of the same data.
            workflow.Durable = default;
            return workflow;
        }
        catch (SwimException)
        {
            return null;
        }
    }

    private List<string> EffectsOf(List<End> ends) => [.. ends.SelectMany(end => Kind.EffectsOf(sink, end.Tag))];

    private static int Stale(List<int> attempts)
    {
        var (latest, stale) = (0, 0);
        foreach (var attempt in attempts)
        {
            if (attempt < latest) stale++;
            latest = Math.Max(latest, attempt);
        }

        return stale;
    }

    private sealed record End(string Tag, Workflow?[] Shown)
    {
        /// <summary>How many runs of the task with the effect the merge report tells of; 0 where it tells of none.</summary>
        public int EffectsTold => Shown[0]?.Merges?.Tasks
            .Where(static merge => merge.Task == Kind.EffectTask)
            .Sum(static merge => merge.Runs.Count(static run => run.Succeeded)) ?? 0;

        public bool IsLost => Shown.Any(workflow => workflow?.State != Kind.Of(Tag).End);

        public bool IsWrong => Shown.Any(workflow => workflow is not null && !Kind.Of(Tag).IsRight(Tag, workflow));

        public bool Agree => Shown.All(workflow => workflow is not null && workflow.Equals(Shown[0]));
    }
}
