using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>An entity that lists its entries in order, and continues as a new run after a given number of signals.</summary>
public sealed class Ledger(WorkflowContext wf)
{
    public static readonly SwimEvent<int> Add = new("add");
    public static readonly SwimEvent<int> AddSlowly = new("add-slowly");
    public static readonly SwimEvent<string> Finish = new("finish");
    public static readonly SwimRequest<int, int> Append = new("append");
    public static readonly SwimRequest<List<int>> Read = new("read");

    public static SwimTestCluster StartCluster(SwimTestOptions? options = null) =>
        MethodCluster.Start(options, static swim => swim.AddWorkflows<Ledger>());

    public static SwimEntity Of(SwimClient client, int signalsPerRun = 2, JobOptions? options = null) =>
        client.Entity("ledger", (Ledger ledger) => ledger.RunAsync(new(), signalsPerRun), options);

    [SwimWorkflow("ledger")]
    public async Task<List<int>> RunAsync(List<int> entries, int signalsPerRun)
    {
        var before = entries.Count;
        string? ending = null;
        wf.On(Add, entries.Add);
        wf.On(AddSlowly, async entry =>
        {
            await wf.DelayAsync(TimeSpan.FromHours(1));
            entries.Add(entry);
        });
        wf.On(Append, async entry =>
        {
            entries.Add(await wf.CallAsync((Tools tools) => tools.Echo(entry)));
            return entries.Count;
        });
        wf.On(Read, () => entries);
        wf.On(Finish, how => ending = how);

        try
        {
            await wf.WaitUntilAsync(() => ending is not null || entries.Count - before >= signalsPerRun);
        }
        catch (OperationCanceledException)
        {
            var note = $"cancelled with {string.Join(',', entries)}";
            await wf.CallAsync((Tools tools) => tools.Note(note), new StepOptions { Cleanup = true });
            throw;
        }

        if (ending == "flaky") await wf.CallAsync((Tools tools) => tools.Flaky(0));
        if (ending is null or "flaky") wf.ContinueAs((Ledger ledger) => ledger.RunAsync(entries, signalsPerRun));
        return entries;
    }
}
