// tests/integration/packages/run.sh compiles this with the SDK's rules. A line must be reported exactly if it ends with the rule's name.
using Swim.Client.Workflows;

namespace Consumer;

public sealed class Workflows(WorkflowContext wf)
{
    [SwimWorkflow("constant")]
    public Task<int> ConstantAsync() => Task.FromResult(7);

    public int Constant() => 7; // CA1822

    public async Task RunAsync(SemaphoreSlim gate, CancellationTokenSource source, CancellationToken token)
    {
        await using var stream = new MemoryStream();
        await gate.WaitAsync();
        await Task.Factory.StartNew(() => new Random(7).Next(), token);
        source.Cancel();
        stream.Flush(); // CA1849
        await wf.CallAsync("bank:close", options: new() { Cleanup = true });
        await stream.FlushAsync(); // CA2016
    }

    public static async Task HandleAsync(SemaphoreSlim gate, CancellationTokenSource source, CancellationToken token)
    {
        await Task.Delay(DateTime.Now.Second, token); // CA2007
        _ = gate.WaitAsync(); // CA2016
        _ = Task.Factory.StartNew(Guid.NewGuid, token); // CA2008
        _ = new Random(7).Next(); // CA5394
        source.Cancel(); // CA1849
    }
}
