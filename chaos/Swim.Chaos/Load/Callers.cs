using System.Diagnostics;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>A client for each server, which asks only that one, and only once.</summary>
internal sealed class Callers(IReadOnlyList<ServerAddress> servers, TimeSpan timeout) : IDisposable
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan InsistMax = TimeSpan.FromMinutes(10);

    private readonly List<SwimClient> _clients = [.. servers.Select(server => new SwimClient(new SwimClientOptions
    {
        Servers = [server],
        CallTimeout = timeout,
        ServerTimeout = timeout,
        RoundsMax = 1,
    }))];

    public IReadOnlyList<SwimClient> Clients => _clients;

    public int Count => _clients.Count;

    /// <summary>Submits to the server with that index, and tells what came of it.</summary>
    public async Task<Operation> SubmitAsync(int server, SubmitWorkflowRequest request)
    {
        var started = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var call = new Operation(request.IdempotencyKey, servers[server].ToString(), started, 0, null, null, null);
        var watch = Stopwatch.StartNew();
        try
        {
            var answer = await _clients[server].SubmitAsync(request).ConfigureAwait(false);
            return call with { ElapsedMs = watch.ElapsedMilliseconds, WorkflowId = answer.WorkflowId, Acked = answer.Acked.ToString() };
        }
        catch (SwimException failure)
        {
            return call with { ElapsedMs = watch.ElapsedMilliseconds, Error = $"{failure.Status}: {failure.Message}" };
        }
    }

    /// <summary>Makes the call at servers chosen at random until one takes it. Throws if none has after ten minutes.</summary>
    public async Task InsistAsync(Func<SwimClient, Task> call)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await call(_clients[Random.Shared.Next(Count)]).ConfigureAwait(false);
                return;
            }
            catch (SwimException) when (watch.Elapsed < InsistMax)
            {
                await Task.Delay(Rest).ConfigureAwait(false);
            }
        }
    }

    public void Dispose() => _clients.ForEach(static client => client.Dispose());
}
