using System.Diagnostics;
using Grpc.Core;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>One run of a story: its calls, which are repeated until a node takes them, and what it expects of them.</summary>
internal sealed class Play(Callers callers, Conditions conditions, string tag, string sink, CancellationToken end)
{
    /// <summary>After this time an ended workflow is usually in a history file.</summary>
    public static readonly TimeSpan Sealing = TimeSpan.FromSeconds(15);

    // This is the retention of the soak, after which there may be nothing left to look at.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private string _lastSeen = "nothing";

    public string Tag => tag;

    public string SinkFolder => sink;

    public Conditions Conditions => conditions;

    /// <summary>Is cancelled when the soak ends. Only waits that leave nothing unjudged may heed it.</summary>
    public CancellationToken End => end;

    public long BeganMs { get; } = Conditions.NowMs;

    public bool IsExcused { get; private set; }

    public static void Expect(bool holds, string what)
    {
        if (!holds) throw new BrokenPromiseException($"expected that {what}");
    }

    /// <summary>For a promise that the manual does not make for a partition.</summary>
    public void ExpectUnlessSplit(bool holds, string what)
    {
        Expect(holds || conditions.WasSplitSince(BeganMs), what);
        IsExcused |= !holds;
    }

    public void ExpectKeys(string effect, int count)
    {
        var keys = Sink.Keys(PathOf(effect));
        Expect(keys == count, $"the effect '{effect}' has {count} keys, not {keys}");
    }

    /// <summary>A play within this one, with a tag and effects of its own.</summary>
    public Play Part(string name) => new(callers, conditions, $"{tag}-{name}", sink, end);

    public string PathOf(string effect) => Path.Combine(sink, tag, effect);

    /// <summary>The fields of a task that has this effect.</summary>
    public string Effect(string name, string then = "") => Sink.TaskFields(PathOf(name), then);

    public int Runs(string effect) => Sink.Attempts(PathOf(effect)).Count;

    public async Task<T> CallAsync<T>(Func<SwimClient, Task<T>> call)
    {
        T answer = default!;
        await callers.InsistAsync(async client => answer = await call(client));
        return answer;
    }

    public SubmitWorkflowRequest Request(string document, int part = 0) =>
        new() { IdempotencyKey = $"{tag}-{part}", Document = $"name: {tag}\n{document}" };

    public Task<string> SubmitAsync(string document, int part = 0) => SubmitAsync(Request(document, part));

    public async Task<string> SubmitAsync(SubmitWorkflowRequest request) =>
        (await CallAsync(client => client.SubmitAsync(request))).WorkflowId;

    /// <summary>Sends the event <c>go</c>, with the tag as its payload.</summary>
    public Task SignalAsync(string id)
    {
        var request = new SignalWorkflowRequest { WorkflowId = id, Name = "go", EventId = tag, PayloadJson = $"\"{tag}\"" };
        return CallAsync(client => client.SignalAsync(request));
    }

    /// <summary>Waits until every node shows a success with this text as its output.</summary>
    public Task SucceedsAsync(string id, string output) => AllShowAsync(id, "succeeded with its output", shown =>
        shown?.State == WorkflowState.Succeeded && shown.OutputJson == $"\"{output}\"");

    /// <summary>Waits until every node has shown the workflow so. One that a node calls unknown is null.</summary>
    public async Task AllShowAsync(string id, string how, Func<Workflow?, bool> isSo)
    {
        foreach (var (index, client) in callers.Clients.Index())
            await UntilAsync($"n{index} shows {id} {how}", async () => isSo(await FindAsync(client, id)));
    }

    public async Task<Workflow?> FindAsync(SwimClient client, string id)
    {
        try
        {
            var workflow = await client.GetAsync(id);
            _lastSeen = workflow.ToString();
            return workflow;
        }
        catch (SwimException failure) when (failure.Status == StatusCode.NotFound)
        {
            _lastSeen = failure.Message;
            return null;
        }
    }

    public Task UntilAsync(string what, Func<bool> holds) => UntilAsync(what, () => Task.FromResult(holds()));

    public async Task UntilAsync(string what, Func<Task<bool>> holds, TimeSpan? patience = null)
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < (patience ?? Patience))
        {
            try
            {
                if (await holds()) return;
            }
            catch (SwimException failure)
            {
                _lastSeen = failure.Message;
            }

            await Task.Delay(Pause);
        }

        throw new BrokenPromiseException($"waited in vain until {what}; last seen: {_lastSeen[..Math.Min(_lastSeen.Length, 4_000)]}");
    }
}
