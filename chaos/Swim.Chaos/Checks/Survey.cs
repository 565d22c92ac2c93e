using Swim.Client;

namespace Swim.Chaos;

/// <summary>What a cluster shows of acked workflows, in lines that can be compared with those of its restored copy.</summary>
internal static class Survey
{
    /// <summary>Prints a line for each workflow, which begins with <c>ended</c> or <c>open</c>. Throws if one is unknown.</summary>
    public static async Task PrintAsync(IReadOnlyList<ServerAddress> servers, IReadOnlyList<Operation> history)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = servers });
        foreach (var id in history.Select(static call => call.WorkflowId).OfType<string>().Distinct())
        {
            var shown = await client.GetAsync(id);
            var tasks = string.Join(", ", shown.Tasks.Select(static task => $"{task.Id} {task.State} {task.OutputJson}"));
            var stage = shown.State.HasEnded() ? "ended" : "open";
            Console.WriteLine($"{stage} {id} {shown.State} {shown.OutputJson} {shown.Rollback} {tasks}");
        }
    }
}
