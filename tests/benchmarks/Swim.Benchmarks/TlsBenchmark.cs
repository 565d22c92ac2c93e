using Swim.Client;

namespace Swim.Benchmarks;

/// <summary>What TLS, tokens and the audit trail cost together: an open cluster against that of <c>SWIM_TOKEN</c>.</summary>
public static class TlsBenchmark
{
    private const int Rounds = 3;

    /// <summary>The two take turns, so that other work on the machine hits both. Each figure is the median of its rounds.</summary>
    public static async Task<IReadOnlyList<Measure>> RunAsync(ServerAddress open, string directory, TimeSpan duration)
    {
        using SwimClient clear = new(new() { Servers = [open], Token = "" }), closed = new();
        var all = new List<Measure>();
        for (var turn = 0; turn < 2 * Rounds; turn++)
        {
            var (name, client) = turn % 2 == 0 ? ("clear", clear) : ("tls", closed);
            var measures = await new WorkflowBenchmark(client, 3, directory, duration / Rounds).RunAsync().ConfigureAwait(false);
            all.AddRange(measures.Select(measure => measure with { Id = $"{measure.Id}/{name}" }));
        }

        return [.. all.GroupBy(static measure => measure.Id).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => same.OrderBy(static measure => measure.Value).ElementAt(Rounds / 2))];
    }
}
