using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>Many clients at once that send one submission, under one key, to one server after the other, whatever they are told.</summary>
internal static class Storm
{
    private const int ClientsOfAConnection = 50;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(IReadOnlyList<ServerAddress> servers, string history, string sink, int clients)
    {
        var request = Kind.Plain.Request(Kind.NewRun(), 0, sink, "any");
        using var log = new History(history);
        await Task.WhenAll(Enumerable.Range(0, clients).Chunk(ClientsOfAConnection).Select(async group =>
        {
            using var callers = new Callers(servers, Timeout);
            await Task.WhenAll(group.Select(client => RepeatAsync(callers, client, request.Clone(), log))).ConfigureAwait(false);
        })).ConfigureAwait(false);
    }

    private static async Task RepeatAsync(Callers callers, int client, SubmitWorkflowRequest request, History log)
    {
        for (var call = 0; call < callers.Count; call++)
            log.Add(await callers.SubmitAsync((client + call) % callers.Count, request).ConfigureAwait(false));
    }
}
