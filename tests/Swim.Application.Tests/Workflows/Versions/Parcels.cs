using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Versions;

/// <summary>A method that waits for two signals. Its versions differ in what they do between them.</summary>
public interface IParcel
{
    [SwimWorkflow("parcel")]
    Task<string> SendAsync();
}

/// <summary>It has no step between the signals.</summary>
public sealed class FirstParcel(WorkflowContext wf) : IParcel
{
    public async Task<string> SendAsync()
    {
        await wf.WaitForAsync(Scripted.Number);
        await wf.WaitForAsync(Scripted.Number);
        return "old";
    }
}

/// <summary>It adds a step without a guard.</summary>
public sealed class UnguardedParcel(WorkflowContext wf) : IParcel
{
    public async Task<string> SendAsync()
    {
        await wf.WaitForAsync(Scripted.Number);
        await wf.CallAsync((Tools t) => t.Note("screened"));
        await wf.WaitForAsync(Scripted.Number);
        return "new";
    }
}

/// <summary>It adds the step as the manual says.</summary>
public sealed class GuardedParcel(WorkflowContext wf) : IParcel
{
    [SwimWorkflow("parcel", Version = 2)]
    public async Task<string> SendAsync()
    {
        await wf.WaitForAsync(Scripted.Number);
        if (wf.Since(2)) await wf.CallAsync((Tools t) => t.Note("screened"));
        await wf.WaitForAsync(Scripted.Number);
        return wf.Since(2) ? "new" : "old";
    }
}

/// <summary>Its old path is deleted.</summary>
public sealed class TidiedParcel(WorkflowContext wf) : IParcel
{
    [SwimWorkflow("parcel", Version = 2)]
    public async Task<string> SendAsync()
    {
        await wf.WaitForAsync(Scripted.Number);
        await wf.CallAsync((Tools t) => t.Note("screened"));
        await wf.WaitForAsync(Scripted.Number);
        return "new";
    }
}

/// <summary>It takes the change back.</summary>
public sealed class RevertedParcel(WorkflowContext wf) : IParcel
{
    [SwimWorkflow("parcel", Version = 3)]
    public async Task<string> SendAsync()
    {
        await wf.WaitForAsync(Scripted.Number);
        if (wf.Since(2) && !wf.Since(3)) await wf.CallAsync((Tools t) => t.Note("screened"));
        await wf.WaitForAsync(Scripted.Number);
        return wf.Since(2) && !wf.Since(3) ? "new" : "old";
    }
}
