using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Workflows;

namespace Swim.Chaos;

/// <summary>A workflow method whose charge would get another key in any other history.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class Checkout(WorkflowContext wf)
{
    public const string Rejected = "REJECTED";

    public static readonly SwimEvent<bool> Verdict = new("verdict");

    /// <summary>Serves the method and its steps as an external worker, until SIGTERM.</summary>
    public static async Task ServeAsync(IReadOnlyList<ServerAddress> servers, Ledger ledger)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(ledger);
        builder.Services.AddSwimWorker([.. servers.Select(static server => server.ToString())]).AddTasks<Till>().AddWorkflows<Checkout>();
        using var host = builder.Build();
        await host.RunAsync();
    }

    [SwimWorkflow("checkout")]
    public async Task<string> RunAsync(string order)
    {
        var ticket = await wf.CallAsync((Till till) => till.QuoteAsync(order));
        var payment = await wf.CallAsync(
            (Till till) => till.ChargeAsync(order, ticket, wf.Now), undo: (till, paid) => till.RefundAsync(order, paid));
        await wf.DelayAsync(TimeSpan.FromMilliseconds(500));
        if (!await wf.WaitForAsync(Verdict)) throw new TaskFailedException(Rejected, "The order was rejected.");
        await wf.CallAsync((Till till) => till.ShipAsync(order, payment));
        return payment;
    }
}
