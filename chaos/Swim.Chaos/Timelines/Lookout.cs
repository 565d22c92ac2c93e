using Swim.Client;

namespace Swim.Chaos;

/// <summary>Prints a <see cref="Sighting"/> for each event about members that any server has, until SIGTERM.</summary>
internal static class Lookout
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(300);

    public static async Task RunAsync(IReadOnlyList<ServerAddress> servers)
    {
        using var ending = new Ending();
        var all = Task.WhenAll(servers.Select(server => FollowAsync(server, ending.Token)));
        await all.ConfigureAwait(false);
    }

    private static async Task FollowAsync(ServerAddress server, CancellationToken end)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [server] });
        while (!end.IsCancellationRequested)
        {
            try
            {
                await PrintEventsAsync(client, end).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is SwimException or OperationCanceledException)
            {
                // The node is down, as scenarios want it at times, or this is the end.
            }

            await Task.Delay(Rest, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task PrintEventsAsync(SwimClient client, CancellationToken end)
    {
        var observer = "";
        await foreach (var news in client.WatchMembersAsync(end).ConfigureAwait(false))
        {
            if (news.Snapshot is { } view) observer = view.Members.FirstOrDefault(static member => member.Self)?.Name ?? observer;
            if (news.Event is not { } told) continue;
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            Console.WriteLine(new Sighting(now, observer, told.Kind.ToString(), told.Member?.Name ?? observer));
        }
    }
}
