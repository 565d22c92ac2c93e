namespace Swim.Application.Tests;

/// <summary>Counts the handlers that run at once. Each holds on for five seconds of virtual time.</summary>
public sealed class Overlaps(SwimClient client)
{
    private readonly Lock _lock = new();
    private int _running;

    public int Most { get; private set; }

    public int Ended { get; private set; }

    public async Task HoldAsync()
    {
        lock (_lock) Most = Math.Max(Most, ++_running);
        await (await client.StartAsync("tasks: [{ id: a, tool: 'builtin:delay', arguments: { ms: 5000 } }]")).EndAsync();
        lock (_lock) (_running, Ended) = (_running - 1, Ended + 1);
    }

    /// <summary>Lets all handlers end, and gives how many there were and how many of them ran at once.</summary>
    public static async Task<(int Ended, int Most)> OfAsync(SwimTestCluster cluster)
    {
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var overlaps = cluster.Services.GetRequiredService<Overlaps>();
        var counts = (overlaps.Ended, overlaps.Most);
        (overlaps.Ended, overlaps.Most) = (0, 0);
        return counts;
    }
}
