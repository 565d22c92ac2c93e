// tests/integration/packages/run.sh expects the rules that these lines name, and then lets dotnet format correct them.
using Swim.Client.Workflows;

namespace Consumer;

public sealed class Mistakes(WorkflowContext wf)
{
    [SwimWorkflow("mistakes")]
    public async Task RunAsync()
    {
        wf.SetStatus(DateTime.UtcNow); // SWIM001
        wf.SetStatus(DateTimeOffset.Now); // SWIM001
        wf.SetStatus(Guid.NewGuid()); // SWIM002
        await Task.Delay(100); // SWIM004
        await wf.CallAsync("bank:pay").ConfigureAwait(false); // SWIM006
        await Task.Delay( // SWIM004
            wf.Now.AddDays(1) - DateTimeOffset.UtcNow); // SWIM001
    }
}
