using System.Security.Cryptography;
using Grpc.Core;
using Swim.Client;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>Stories of work that is late, plentiful or large.</summary>
internal static class WorkStories
{
    private const int DelayMs = 8_000, LateMsMax = 30_000, BatchSize = 8;

    public static async Task DelayAsync(Play play)
    {
        var due = Conditions.NowMs + play.Conditions.Ahead().LeastMs + DelayMs;
        var id = await play.SubmitAsync($$"""
            tasks:
              - { id: wait, wait_for: { delay: {{DelayMs}}ms } }
              - { id: act, depends_on: [wait], {{play.Effect("act")}} }
            output: {{play.Tag}}
            """);
        var acked = Conditions.NowMs;
        await play.SucceedsAsync(id, play.Tag);
        play.ExpectKeys("act", 1);
        var taken = Sink.TakenAt(play.PathOf("act"));
        var early = due - (taken + play.Conditions.Ahead().MostMs);
        var late = taken - (acked + DelayMs);
        Play.Expect(early <= TickCheck.EarlyMsMax, $"{id} does not act {early} ms early");
        // Concepts, "Durability": a workflow waits while the nodes that store it are away.
        play.ExpectUnlessSplit(late <= LateMsMax, $"{id} does not act {late} ms late");
    }

    public static async Task BatchAsync(Play play)
    {
        var ids = await SubmitBatchAsync(play);
        var repeated = await SubmitBatchAsync(play);
        Play.Expect(ids.SequenceEqual(repeated), "a repeated batch has the same IDs");
        foreach (var (part, id) in ids.Index())
        {
            await play.SucceedsAsync(id, $"{play.Tag}-{part}");
            play.ExpectKeys($"{part}", 1);
        }
    }

    // The value of 256 KiB compresses well, or the size of a directory would depend on how many of them happen to lie there.
    public static async Task LargeAsync(Play play)
    {
        var block = RandomNumberGenerator.GetHexString(1_020);
        var value = string.Concat(Enumerable.Range(1_000, 256).Select(number => $"{number}{block}"));
        var request = play.Request("""
            tasks: [{ id: lower, tool: "shell:exec", retry: { max_attempts: 3 }, arguments: { argv: [tr, A-F, a-f], stdin: $INPUT } }]
            output: $OUTPUT[lower].stdout
            """);
        request.InputJson = $"\"{value}\"";
        var id = await play.SubmitAsync(request);
        await play.SucceedsAsync(id, value.ToLowerInvariant());
        await Task.Delay(Play.Sealing);
        await play.SucceedsAsync(id, value.ToLowerInvariant());
    }

    // The first entry is invalid, and must be refused alone.
    private static Task<List<string>> SubmitBatchAsync(Play play) => play.CallAsync(async client =>
    {
        var batch = client.NewBatch();
        batch.Enqueue(play.Request("tasks: []", BatchSize));
        for (var part = 0; part < BatchSize; part++)
            batch.Enqueue(play.Request($"tasks: [{{ id: act, {play.Effect($"{part}")} }}]\noutput: {play.Tag}-{part}", part));
        IReadOnlyList<BatchResult> results;
        try
        {
            results = await batch.SubmitAsync();
        }
        catch (SwimBatchException incomplete)
        {
            results = incomplete.Results;
        }

        Play.Expect(results.Count == 1 + BatchSize && !results[0].IsStored, "a batch answers each entry, and refuses the invalid one");
        if (results[0].Error is { Status: not StatusCode.InvalidArgument } failure) throw failure;
        return results.Skip(1).Select(static result => result.IsStored ? result.Workflow.Id : throw result.Error).ToList();
    });
}
