using System.Diagnostics;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>Stories of tasks that go on when they are told to stop.</summary>
internal static class StubbornStories
{
    public const string Tool = "stubborn:charge";

    private static readonly TimeSpan Defiance = TimeSpan.FromSeconds(7), UndoMax = TimeSpan.FromMinutes(1);

    // The program and its child hold a shared lock for as long as either lives.
    public static async Task ProgramAsync(Play play)
    {
        const string Defy = """ && trap "" TERM INT HUP && exec 8>>"$0/alive" && flock -s 8 && { sleep 900 & wait; }""";
        var id = await play.SubmitAsync($"tasks: [{{ id: defy, timeout_ms: 15m, {play.Effect("defy", Defy)} }}]");
        await play.UntilAsync($"the program of {id} runs", () => IsLocked(play.PathOf("defy/alive")));
        await Task.Delay(Defiance);
        await play.CallAsync(client => client.CancelAsync(id));
        await play.AllShowAsync(id, "cancelled", static shown => shown?.State == WorkflowState.Cancelled);
        await play.UntilAsync($"the programs of {id} are gone", () => !IsLocked(play.PathOf("defy/alive")));
        play.ExpectKeys("defy", 1);
    }

    public static async Task HandlerAsync(Play play)
    {
        var id = await play.SubmitAsync($$"""
            tasks:
              - id: charge
                tool: {{Tool}}
                timeout_ms: 15m
                arguments: { folder: "{{play.PathOf("charge")}}" }
                compensate: { {{play.Effect("refund-${{ $OUTPUT[charge] }}")}} }
              - { id: gate, depends_on: [charge], wait_for: { event: go } }
            """);
        await play.UntilAsync($"the handler of {id} runs", () => Directory.Exists(play.PathOf("charge")));
        await play.CallAsync(client => client.CancelAsync(id));
        await play.UntilAsync($"the handler of {id} charges", () => Sink.Keys(play.PathOf("charge")) > 0);
        var watch = Stopwatch.StartNew();
        bool IsRefunded() => Sink.Keys(play.PathOf("refund-receipt")) == 1;
        await play.UntilAsync($"{id} has had the time to refund", () => IsRefunded() || watch.Elapsed > UndoMax);
        await play.AllShowAsync(id, "undone or reported", shown =>
            shown is { State: WorkflowState.Cancelled, Rollback: { Owed: 0, Failed: 0 } rollback }
            && (rollback.Undone, rollback.Unknown) == (IsRefunded() ? (1, 0) : (0, 1)));
        // When things go wrong, "When nobody knows whether it happened": the effect of a lost attempt is only reported.
        play.ExpectUnlessSplit(IsRefunded(), $"the late charge of {id} is refunded");
        play.ExpectKeys("charge", 1);
    }

    /// <summary>The handler of <see cref="Tool"/>, which has its effect only a while after it was told to stop.</summary>
    public static async Task<string> ChargeAsync(string folder, TaskContext task)
    {
        Directory.CreateDirectory(folder);
        await Task.Delay(Timeout.Infinite, task.CancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Defiance, CancellationToken.None);
        Sink.Take(folder, task.Attempt, task.IdempotencyKey);
        return "receipt";
    }

    // On Linux, a file that is opened without sharing is locked with flock.
    private static bool IsLocked(string path)
    {
        if (!File.Exists(path)) return false;
        try
        {
            using var file = File.Open(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }
}
