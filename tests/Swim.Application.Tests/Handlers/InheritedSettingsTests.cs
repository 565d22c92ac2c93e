using System.Linq.Expressions;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Handlers;

public sealed class InheritedSettingsTests
{
    private interface IReport
    {
        [SwimTask("report:inherited", Attempts = 1, Timeout = "5s")]
        void Inherited(TaskContext task);

        [SwimTask("report:overridden", Attempts = 1)]
        void Overridden(TaskContext task);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_class_inherits_the_settings_that_it_does_not_set(bool addsClass)
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(swim => (addsClass ? swim.AddTasks<Report>() : swim.AddTasks<IReport>())
            .Services.AddScoped<IReport, Report>().AddSingleton<ILoggerProvider>(log));

        Assert.Equal(WorkflowState.Failed, await RunAsync<Report>(r => r.Inherited(default!)));
        Assert.Equal(WorkflowState.Succeeded, await RunAsync<Report>(r => r.Overridden(default!)));
        Assert.Equal(WorkflowState.Succeeded, await RunAsync<IReport>(r => r.Overridden(default!)));
        Assert.DoesNotContain(log.All, static line => line.Event is >= 2321 and <= 2328);

        async Task<WorkflowState> RunAsync<T>(Expression<Action<T>> call) =>
            (await (await cluster.Client.EnqueueAsync(call)).EndAsync()).State;
    }

    private sealed class Report : IReport
    {
        [SwimTask("report:inherited", Concurrency = 2)]
        public void Inherited(TaskContext task) => FailTwice(task);

        [SwimTask("report:overridden", Attempts = 3)]
        public void Overridden(TaskContext task) => FailTwice(task);

        private static void FailTwice(TaskContext task)
        {
            if (task.Attempt < 3) throw new IOException("The printer is busy.");
        }
    }
}
