using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>Stories of what an operator does to a workflow.</summary>
internal static class ActStories
{
    private static readonly TimeSpan Paused = TimeSpan.FromSeconds(5);

    public static async Task CancelAsync(Play play)
    {
        var id = await play.SubmitAsync($$"""
            tasks:
              - { id: charge, {{play.Effect("charge")}}, compensate: { {{play.Effect("refund")}} } }
              - { id: gate, depends_on: [charge], wait_for: { event: go } }
              - { id: ship, depends_on: [gate], {{play.Effect("ship")}} }
            """);
        await play.AllShowAsync(id, "charged", IsPastFirstTask);
        await RestAsync();
        await play.CallAsync(client => client.CancelAsync(id));
        await play.AllShowAsync(id, "cancelled and undone", static shown =>
            shown is { State: WorkflowState.Cancelled, Rollback: { Undone: 1, Owed: 0, Failed: 0, Unknown: 0 } });
        play.ExpectKeys("charge", 1);
        play.ExpectKeys("refund", 1);
        play.ExpectKeys("ship", 0);
    }

    public static async Task RetryAsync(Play play)
    {
        var id = await play.SubmitAsync($$"""
            tasks:
              - { id: book, {{play.Effect("book")}} }
              - { id: pay, depends_on: [book], {{play.Effect("pay", " && test -e \"$0/up\"")}} }
              - { id: tell, depends_on: [pay], {{play.Effect("tell")}} }
            output: {{play.Tag}}
            """);
        await play.AllShowAsync(id, "partial", static shown => shown?.State == WorkflowState.Partial);
        await RestAsync();
        play.ExpectKeys("tell", 0);
        var booked = play.Runs("book");
        var request = new RetryWorkflowRequest { WorkflowId = id, RequestId = play.Tag, NewKey = Random.Shared.Next(2) == 0 };
        Directory.CreateDirectory(play.PathOf("pay/up"));
        await play.CallAsync(client => client.RetryAsync(request));
        await play.SucceedsAsync(id, play.Tag);
        play.ExpectKeys("book", 1);
        play.ExpectKeys("pay", request.NewKey ? 2 : 1);
        play.ExpectKeys("tell", 1);
        // Concepts, "In a network partition": a side that lacks a result runs the task too.
        play.ExpectUnlessSplit(play.Runs("book") == booked, $"the retry of {id} leaves alone what has succeeded");
    }

    public static async Task PauseAsync(Play play)
    {
        var id = await play.SubmitAsync($$"""
            tasks:
              - { id: gate, wait_for: { event: go } }
              - { id: act, depends_on: [gate], {{play.Effect("act")}} }
            output: $OUTPUT[gate]
            """);
        await play.AllShowAsync(id, "waiting", static shown => shown?.Tasks[0].State == TaskState.Running);
        await play.CallAsync(client => client.PauseAsync(new PauseWorkflowRequest { WorkflowId = id, RequestId = "pause" }));
        await play.AllShowAsync(id, "paused", static shown => shown is { Paused: true });
        await play.SignalAsync(id);
        await play.AllShowAsync(id, "past its wait", IsPastFirstTask);
        await Task.Delay(Paused);
        play.ExpectKeys("act", 0);
        await play.CallAsync(client => client.ResumeAsync(new PauseWorkflowRequest { WorkflowId = id, RequestId = "resume" }));
        await play.SucceedsAsync(id, play.Tag);
        play.ExpectKeys("act", 1);
    }

    public static async Task DeleteAsync(Play play)
    {
        var document = $"tasks: [{{ id: each, foreach: [1, 2], {play.Effect("act")} }}]\noutput: {play.Tag}";
        var id = await play.SubmitAsync(document);
        await play.SucceedsAsync(id, play.Tag);
        var child = (await play.CallAsync(client => client.GetAsync(id))).Tasks[0].ChildId;
        await RestAsync();
        var runs = play.Runs("act");
        await play.CallAsync(client => client.DeleteAsync(new DeleteWorkflowRequest { WorkflowId = id }));
        Play.Expect(await play.SubmitAsync(document) == id, $"the key of the deleted {id} gives the old ID");
        await play.AllShowAsync(id, "deleted", static shown => shown is null);
        await play.AllShowAsync(child, "deleted with its parent", static shown => shown is null);
        await Task.Delay(Play.Sealing);
        // Managing runs, "Deleting": the other side of a partition may go on until the deletion wins.
        var isGone = await play.CallAsync(client => play.FindAsync(client, id)) is null;
        play.ExpectUnlessSplit(isGone && play.Runs("act") == runs, $"{id} stays deleted");
        await play.AllShowAsync(id, "still deleted", static shown => shown is null);
        play.ExpectKeys("act", 2);
    }

    private static bool IsPastFirstTask(Workflow? shown) => shown?.Tasks[0].State == TaskState.Succeeded;

    // The next act may then meet another fault, and find an ended workflow in memory or in a history file.
    private static Task RestAsync() => Task.Delay(2 * Random.Shared.NextDouble() * Play.Sealing);
}
