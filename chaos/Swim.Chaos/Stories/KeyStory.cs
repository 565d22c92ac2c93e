using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// Uses one idempotency key again and again, each time as soon as a node gives it out. An event tells the uses apart, since with the
/// same document they all have one ID.
/// </summary>
internal sealed class KeyStory(string key, bool changesDocument, TimeSpan grace)
{
    // Nothing is deleted while a member is away, and several such rounds may follow each other.
    private static readonly TimeSpan TakenMax = TimeSpan.FromMinutes(15);
    private bool _wasUsed;

    public async Task PlayAsync(Play play)
    {
        // The first use proves nothing about a key that has become free, so it does not count as a play.
        if (!_wasUsed) await UseAsync(play.Part("first"));
        _wasUsed = true;
        await Task.Delay(grace, play.End);
        await UseAsync(play);
    }

    private async Task UseAsync(Play play)
    {
        var request = new SubmitWorkflowRequest { IdempotencyKey = key, Document = DocumentOf(play) };
        var id = "";
        await play.UntilAsync($"the key {key} is free", async () => (id = await TryTakeAsync(play, request)) != "", TakenMax);
        await play.AllShowAsync(id, "running", static shown => shown?.State == WorkflowState.Running);
        await play.SignalAsync(id);
        await play.SucceedsAsync(id, play.Tag);
        // A tombstone that another owner has kept gets the time to do harm.
        await Task.Delay(Play.Sealing);
        await play.SucceedsAsync(id, play.Tag);
        play.ExpectKeys("1", 1);
        play.ExpectKeys("2", 1);
        await play.CallAsync(client => client.DeleteAsync(new DeleteWorkflowRequest { WorkflowId = id }));
        await play.AllShowAsync(id, "deleted", static shown => shown is null);
    }

    // The answer is empty while the key is taken. A workflow that exists was stored by a call whose answer got lost.
    private static Task<string> TryTakeAsync(Play play, SubmitWorkflowRequest request) => play.CallAsync(async client =>
    {
        play.End.ThrowIfCancellationRequested();
        try
        {
            var answer = await client.SubmitAsync(request);
            return !answer.Existing || await play.FindAsync(client, answer.WorkflowId) is not null ? answer.WorkflowId : "";
        }
        catch (SwimException failure) when (failure.Code == "KEY_TAKEN")
        {
            return "";
        }
    });

    private string DocumentOf(Play play) => $$"""
        name: {{(changesDocument ? play.Tag : key)}}
        tasks:
          - { id: gate, wait_for: { event: go } }
          - { id: each, depends_on: [gate], foreach: [1, 2], {{Sink.TaskFields(play.SinkFolder + "/${{ $OUTPUT[gate] }}/${{ $ITEM }}")}} }
        output: $OUTPUT[gate]
        """;
}
