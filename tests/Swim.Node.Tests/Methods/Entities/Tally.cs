using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Node.Tests.Masking;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>An entity that adds up numbers. It continues as a new run after each request named <c>renew</c>.</summary>
public sealed class Tally(WorkflowContext wf)
{
    public static readonly SwimRequest<int, int> Add = new("add");
    public static readonly SwimRequest<int> Renew = new("renew");
    public static readonly SwimRequest<string, string> Echo = new("echo");
    public static readonly SwimRequest<string, string> Reject = new("reject");

    /// <summary>The reply to this request is delayed until the signal <see cref="Release"/> arrives.</summary>
    public static readonly SwimRequest<string, int> Hold = new("hold");

    public static readonly SwimEvent<int> Release = new("release");

    public static async Task<IHost> StartWorkerAsync(string server, string? token = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimClient(options => options.Token = token).AddSwimWorker(server).AddWorkflows<Tally>();
        var worker = builder.Build();
        await worker.StartAsync();
        return worker;
    }

    /// <summary>Starts a chain whose total is 7, and returns the IDs of its runs. Only the last run is open.</summary>
    public static async Task<string[]> StartChainAsync(SwimClient client, int runs)
    {
        var first = await client.EnqueueAsync((Tally tally) => tally.RunAsync(7));
        List<string> ids = [first.Id];
        while (ids.Count < runs) ids.Add(await RenewAsync(client, ids[^1]));

        // The reply shows that the last run has started.
        await first.AskAsync(Add, 0);
        return [.. ids];
    }

    /// <summary>Makes a run continue, and returns the ID of its successor.</summary>
    public static async Task<string> RenewAsync(SwimClient client, string id)
    {
        await client.Workflow(id).AskAsync(Renew);
        await MaskingNode.UntilAsync(async () => (await client.GetAsync(id)).State == V1.WorkflowState.Succeeded);
        return (await client.GetAsync(id)).Chain.NextId;
    }

    [SwimWorkflow("tally")]
    public async Task RunAsync(int total)
    {
        var isRenewed = false;
        wf.On(Add, amount => total += amount);
        wf.On(Echo, static text => text);
        wf.On(Reject, string (string reason) => throw new TaskFailedException("REJECTED", reason));
        wf.On(Hold, async _ => total += await wf.WaitForAsync(Release));
        wf.On(Renew, () =>
        {
            isRenewed = true;
            return total;
        });

        await wf.WaitUntilAsync(() => isRenewed);
        wf.ContinueAs((Tally tally) => tally.RunAsync(total));
    }
}
