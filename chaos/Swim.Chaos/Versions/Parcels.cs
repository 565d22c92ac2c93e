using System.Diagnostics.CodeAnalysis;
using Swim.Client.Flows;
using Swim.Client.Workflows;

namespace Swim.Chaos;

/// <summary>The first version of a workflow method.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class OldParcel(WorkflowContext wf)
{
    public static readonly SwimEvent<bool> Go = new("go");

    [SwimWorkflow("parcel")]
    public async Task SendAsync(string parcel)
    {
        await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "taken"));
        await wf.WaitForAsync(Go);
        await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "packed"));
        await wf.WaitForAsync(Go);
        await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "posted"));
    }
}

/// <summary>The second version. Its change has two halves with a wait between them: it adds one step, and replaces another.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class NewParcel(WorkflowContext wf)
{
    [SwimWorkflow("parcel", Version = 2)]
    public async Task SendAsync(string parcel)
    {
        await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "taken"));
        await wf.WaitForAsync(OldParcel.Go);
        if (wf.Since(2)) await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "screened"));
        await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "packed"));
        await wf.WaitForAsync(OldParcel.Go);
        if (wf.Since(2)) await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "flown"));
        else await wf.CallAsync((Depot depot) => depot.RecordAsync(parcel, "posted"));
    }
}
