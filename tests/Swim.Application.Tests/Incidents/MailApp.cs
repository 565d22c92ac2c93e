using Swim.Client.Workflows;

namespace Swim.Application.Tests.Incidents;

internal sealed class MailApp : IAsyncDisposable
{
    private readonly IServiceScope _scope;

    public MailApp(int nodes = 1, Action<SwimBuilder>? more = null)
    {
        Cluster = new SwimTestCluster(new() { Nodes = nodes, AutoAdvance = false }, swim =>
        {
            swim.Services.AddSingleton<Mail>();
            swim.AddTasks<Mail>().AddWorkflows<Campaign>();
            more?.Invoke(swim);
        });
        _scope = Cluster.Services.CreateScope();
        Mail.Time = Cluster.Time;
    }

    public SwimTestCluster Cluster { get; }

    public ISwimJobs Jobs => _scope.ServiceProvider.GetRequiredService<ISwimJobs>();

    public Mail Mail => Cluster.Services.GetRequiredService<Mail>();

    public Task RunAsync(int seconds) => Cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(seconds));

    public Task<JobInfo> SendAsync(string what, JobOptions? options = null) => Jobs.EnqueueAsync<Mail>(m => m.Send(what), options);

    public async Task SendManyAsync(int count, JobOptions? options = null)
    {
        var batch = Jobs.NewBatch();
        foreach (var what in Enumerable.Range(0, count).Select(static at => $"{at}")) batch.Enqueue<Mail>(m => m.Send(what), options);
        Assert.All(await batch.SubmitAsync(), static result => Assert.True(result.IsStored));
    }

    public ValueTask DisposeAsync()
    {
        _scope.Dispose();
        return Cluster.DisposeAsync();
    }

    internal sealed class Campaign(WorkflowContext wf)
    {
        [SwimWorkflow("campaign")]
        public async Task RunAsync(string what) => await wf.CallAsync((Mail m) => m.SendRated(what));
    }
}
