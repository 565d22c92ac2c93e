using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// Submits at-most-once tasks, and pairs of different jobs under one key, until SIGTERM and until it has sent enough of both. It then
/// checks what ran. The script keeps the file <c>cut</c> in the folder during a partition.
/// </summary>
internal sealed class Contests(IReadOnlyList<ServerAddress> servers, string folder, TimeSpan patience) : IDisposable
{
    private const int Senders = 8;
    private const int ExamplesMax = 20;

    // The requested numbers are spread over this time, which is about as long as the faults take.
    private static readonly TimeSpan Span = TimeSpan.FromMinutes(6);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    private readonly Callers _callers = new(servers, TimeSpan.FromSeconds(30));
    private readonly ConcurrentDictionary<string, string> _taskWorkflows = [];
    private readonly ConcurrentQueue<Entry[]> _contests = [];
    private int _contestsInPartition;

    private bool IsCut => File.Exists(Path.Combine(folder, "cut"));

    /// <summary>Prints a name and a count on each line, and returns true if every guarantee held.</summary>
    public async Task<bool> RunAsync(int tasks, int keys)
    {
        using var ending = new Ending();
        await Task.WhenAll(
            SendAsync(tasks, () => _taskWorkflows.Count, SubmitTaskAsync, ending.Token),
            SendAsync(keys, () => _contests.Count, ContestAsync, ending.Token));

        var acknowledged = _contests.SelectMany(static pair => pair).Select(static entry => entry.WorkflowId).OfType<string>();
        var states = await AwaitEndsAsync(_taskWorkflows.Values.Concat(acknowledged));
        var tasksWrong = _taskWorkflows.Select(task => CheckTask(task.Key, states[task.Value])).OfType<string>().ToList();
        var keysBroken = _contests.Select(pair => CheckKey(pair, states)).OfType<string>().ToList();
        foreach (var wrong in tasksWrong.Take(ExamplesMax).Concat(keysBroken.Take(ExamplesMax))) await Console.Error.WriteLineAsync(wrong);
        Console.WriteLine($"at_most_once_tasks {_taskWorkflows.Count}");
        Console.WriteLine($"tasks_failed {_taskWorkflows.Values.Count(id => states[id] == WorkflowState.Failed)}");
        Console.WriteLine($"tasks_wrong {tasksWrong.Count}");
        Console.WriteLine($"contested_keys {_contests.Count}");
        Console.WriteLine($"keys_in_partition {_contestsInPartition}");
        Console.WriteLine($"calls_rejected {_contests.Sum(static pair => pair.Count(static entry => entry.IsRejected))}");
        Console.WriteLine($"keys_broken {keysBroken.Count}");
        return tasksWrong.Count + keysBroken.Count == 0;
    }

    public void Dispose() => _callers.Dispose();

    private static Task SendAsync(int least, Func<int> counted, Func<int, Task> send, CancellationToken end)
    {
        var next = 0;
        var period = Span * Senders / Math.Max(least, 1_000);
        return Task.WhenAll(Enumerable.Range(0, Senders).Select(async sender =>
        {
            await Task.Delay(period * sender / Senders, CancellationToken.None);
            while (!end.IsCancellationRequested || counted() < least)
                await Task.WhenAll(send(Interlocked.Increment(ref next)), Task.Delay(period, CancellationToken.None));
        }));
    }

    private async Task SubmitTaskAsync(int number)
    {
        var effect = $"task-{number}";
        var request = new SubmitWorkflowRequest { IdempotencyKey = effect, Document = DocumentOf(effect, atMostOnce: true) };
        await _callers.InsistAsync(async client => _taskWorkflows[effect] = (await client.SubmitAsync(request)).WorkflowId);
    }

    private async Task ContestAsync(int number)
    {
        var wasCut = IsCut;
        var pair = await Task.WhenAll(EnterAsync(number, 0), EnterAsync(number, 1));
        if (wasCut || IsCut) Interlocked.Increment(ref _contestsInPartition);
        else _contests.Enqueue(pair);
    }

    private async Task<Entry> EnterAsync(int number, int side)
    {
        var effect = $"key-{number}-{side}";
        var request = new SubmitWorkflowRequest { IdempotencyKey = $"key-{number}", Document = DocumentOf(effect, atMostOnce: false) };
        try
        {
            var answer = await _callers.Clients[(number + side) % _callers.Count].SubmitAsync(request);
            return new Entry(effect, answer.WorkflowId, IsRejected: false, IsConfirmed: !answer.KeyUnconfirmed);
        }
        catch (SwimException failure)
        {
            return new Entry(effect, null, IsRejected: failure.Code == "KEY_TAKEN", IsConfirmed: !failure.IsKeyUnconfirmed);
        }
    }

    private string DocumentOf(string effect, bool atMostOnce) => $$"""
        tasks:
          - id: run
            tool: "shell:exec"
            at_most_once: {{(atMostOnce ? "true" : "false")}}
            arguments: { argv: [sh, -c, 'echo >> "$0"', "{{Path.Combine(folder, effect)}}"] }
        """;

    // Each run appends one byte.
    private long RunsOf(string effect) => new FileInfo(Path.Combine(folder, effect)) is { Exists: true } file ? file.Length : 0;

    private async Task<Dictionary<string, WorkflowState>> AwaitEndsAsync(IEnumerable<string> ids)
    {
        var (states, watch) = (new Dictionary<string, WorkflowState>(), Stopwatch.StartNew());
        foreach (var id in ids)
        {
            while (true)
            {
                await _callers.InsistAsync(async client => states[id] = (await client.GetAsync(id)).State);
                if (states[id] is not (WorkflowState.Running or WorkflowState.Cancelling) || watch.Elapsed > patience) break;
                await Task.Delay(Rest);
            }
        }

        return states;
    }

    // A task whose attempt was interrupted fails, whether or not it had its effect.
    private string? CheckTask(string effect, WorkflowState state) =>
        (state, RunsOf(effect)) is (WorkflowState.Succeeded, 1) or (WorkflowState.Failed, <= 1)
            ? null
            : $"{effect} is {state}, and ran {RunsOf(effect)} times";

    private string? CheckKey(Entry[] pair, Dictionary<string, WorkflowState> states)
    {
        foreach (var (effect, id, isRejected, isConfirmed) in pair)
        {
            if (!isConfirmed) continue;
            if (isRejected && RunsOf(effect) > 0) return $"{effect} got KEY_TAKEN, and ran";
            if (id is not null && states[id] != WorkflowState.Succeeded) return $"{effect} was acknowledged, and is {states[id]}";
        }

        return pair.All(entry => RunsOf(entry.Effect) > 0) ? $"both {pair[0].Effect} and {pair[1].Effect} ran" : null;
    }

    /// <summary>One of the two calls with a key. A call that has no workflow and wasn't rejected has an unknown outcome.</summary>
    private sealed record Entry(string Effect, string? WorkflowId, bool IsRejected, bool IsConfirmed);
}
