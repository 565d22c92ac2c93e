using System.Diagnostics;
using Swim.Client;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>How long until every server sees some members in a state.</summary>
internal static class Detection
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(50);

    /// <summary>The time from now on. Null after <paramref name="patience"/>; standard error then has what each server sees.</summary>
    public static async Task<TimeSpan?> OfAsync(IReadOnlyList<ServerAddress> servers, string[] names, string state, TimeSpan patience)
    {
        var watch = Stopwatch.StartNew();
        var clients = servers.Select(static server => new SwimClient(new SwimClientOptions { Servers = [server] })).ToList();
        try
        {
            foreach (var client in clients)
            {
                while (!await SeesAsync(client, names, state).ConfigureAwait(false))
                {
                    if (watch.Elapsed > patience)
                    {
                        var views = await Task.WhenAll(clients.Select(ViewOfAsync)).ConfigureAwait(false);
                        await Console.Error.WriteLineAsync(string.Join('\n', servers.Zip(views))).ConfigureAwait(false);
                        return null;
                    }

                    await Task.Delay(Period).ConfigureAwait(false);
                }
            }

            return watch.Elapsed;
        }
        finally
        {
            clients.ForEach(static client => client.Dispose());
        }
    }

    private static async Task<string> ViewOfAsync(SwimClient client)
    {
        try
        {
            var members = (await client.MembersAsync().ConfigureAwait(false)).Members;
            return string.Join(", ", members.Select(static member => $"{member.Name} {member.State}"));
        }
        catch (SwimException failure)
        {
            return failure.Message;
        }
    }

    private static async Task<bool> SeesAsync(SwimClient client, string[] names, string state)
    {
        try
        {
            var members = (await client.MembersAsync().ConfigureAwait(false)).Members;
            var inState = members.Where(member => string.Equals(member.State.ToString(), state, StringComparison.OrdinalIgnoreCase));
            return names.All(name => inState.Any(member => member.Name == name));
        }
        catch (SwimException)
        {
            return false;
        }
    }
}
