using System.Diagnostics;
using Swim.Client;
using Swim.Simulation.Experiments;
using Swim.Simulation.Nodes;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Benchmarks.Centre;

/// <summary>The processor time of one small workflow on a real node that is alone, and on three together.</summary>
internal sealed record RealCosts(TimeSpan OnOne, TimeSpan OnThree)
{
    private const int Callers = 64;
    private const int Counted = 2_000;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(10);

    /// <summary>Loads the nodes at <paramref name="server"/>, and reads the time of their whole <paramref name="processes"/>.</summary>
    public static async Task<TimeSpan> MeasureAsync(ServerAddress server, IReadOnlyList<int> processes)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [server] });
        await LoadAsync(client, WarmUp).ConfigureAwait(false);
        var before = TimeOf(processes);
        var workflows = await LoadAsync(client, Measured).ConfigureAwait(false);
        return (TimeOf(processes) - before) / workflows;
    }

    /// <summary>The costs of a message and a cell with which the same two clusters, simulated, take as long: two equations.</summary>
    public ProcessorCosts Fit()
    {
        // How many messages a workflow takes depends a little on how busy the nodes are.
        var rough = FitWith(new ProcessorCosts(OnThree / 100, OnOne / 100));
        return FitWith(rough);
    }

    private ProcessorCosts FitWith(ProcessorCosts guess)
    {
        var one = Counts(1, guess);
        var three = Counts(3, guess);
        var determinant = (three.Messages * one.Cells) - (one.Messages * three.Cells);
        var message = ((OnThree * one.Cells) - (OnOne * three.Cells)) / determinant;
        var cell = (OnOne - (message * one.Messages)) / one.Cells;
        if (message <= TimeSpan.Zero || cell <= TimeSpan.Zero)
            throw new InvalidOperationException($"No costs explain {OnOne} on one node and {OnThree} on three. Was the machine busy?");
        return new ProcessorCosts(message, cell);
    }

    private static (double Messages, double Cells) Counts(int nodes, ProcessorCosts costs)
    {
        var run = new LoadTrial(1, nodes, hasCentre: false, costs, WorkflowBenchmark.Document).Run(Callers, Counted);
        return ((double)run.Handled / run.Times.Count, (double)run.Cells / run.Times.Count);
    }

    private static TimeSpan TimeOf(IEnumerable<int> processes) => processes.Aggregate(TimeSpan.Zero, static (sum, id) =>
    {
        using var process = Process.GetProcessById(id);
        return sum + process.TotalProcessorTime;
    });

    private static async Task<int> LoadAsync(SwimClient client, TimeSpan time)
    {
        var start = Stopwatch.GetTimestamp();
        var ended = 0;
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
        {
            while (Stopwatch.GetElapsedTime(start) < time)
            {
                var request = new SubmitWorkflowRequest { Document = WorkflowBenchmark.Document, Format = "json" };
                var workflow = await client.RunAsync(request).ConfigureAwait(false);
                if (workflow.State != WorkflowState.Succeeded) throw new InvalidOperationException($"A workflow ended as {workflow.State}.");
                Interlocked.Increment(ref ended);
            }
        })).ConfigureAwait(false);
        return ended;
    }
}
