using Swim.Client;
using Swim.V1;

namespace Swim.Node.Tests.Hosting;

/// <summary>Tells a lost response from a workflow that never finished, by asking the node over a new connection.</summary>
internal static class StallReport
{
    /// <summary><paramref name="awaitedId"/> is the workflow whose completion the pending call waits for, if any.</summary>
    public static async Task<string> OfAsync(ServerAddress server, Uri http, string? awaitedId)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [server] });
        using var web = new HttpClient { BaseAddress = http, Timeout = TimeSpan.FromSeconds(30) };
        var lines = new List<string>();
        try
        {
            var open = await client.ListAsync(new() { States = { WorkflowState.Running }, PageSize = 5 });
            var isUnfinished = awaitedId is not null && !(await client.GetAsync(awaitedId)).State.HasEnded();
            lines.Add(isUnfinished ? $"Workflow {awaitedId} never finished." : "The response is missing, although the node answers others.");
            foreach (var id in open.Workflows.Select(static one => one.WorkflowId).Prepend(awaitedId).OfType<string>().Distinct())
                lines.Add($"explain {id}: {string.Join(' ', (await client.ExplainAsync(id)).Tasks.Take(3))}");

            // If the node has counted the pending call, it has handled it, and the response was lost afterwards.
            var metrics = await web.GetStringAsync(new Uri("/metrics", UriKind.Relative));
            lines.AddRange(metrics.Split('\n').Where(static line => line.StartsWith("swim_api_calls_total", StringComparison.Ordinal)));
        }
        catch (Exception failure) when (failure is SwimException or HttpRequestException or TaskCanceledException)
        {
            lines.Add($"A new connection fails too: {failure.Message}");
        }

        return string.Join('\n', lines);
    }
}
