using System.Linq.Expressions;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Handlers;

public sealed class InheritedSettingsTests
{
    private interface IReport
    {
        [SwimTask("report:unstated", Attempts = 1, Timeout = "5s", HeartbeatTimeout = "4s")]
        void Unstated(TaskContext task);

        [SwimTask("report:confirmed", Attempts = 1)]
        void Confirmed(TaskContext task);

        [SwimTask("report:declined", Attempts = 1)]
        void Declined(TaskContext task);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_class_inherits_settings_with_a_warning_unless_it_states_its_choice(bool addsClass)
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(swim => (addsClass ? swim.AddTasks<Report>() : swim.AddTasks<IReport>())
            .Services.AddScoped<IReport, Report>().AddSingleton<ILoggerProvider>(log));

        Assert.Equal(WorkflowState.Failed, await RunAsync<Report>(r => r.Unstated(default!)));
        Assert.Equal(WorkflowState.Failed, await RunAsync<Report>(r => r.Confirmed(default!)));
        Assert.Equal(WorkflowState.Succeeded, await RunAsync<Report>(r => r.Declined(default!)));
        Assert.Equal(WorkflowState.Failed, await RunAsync<IReport>(r => r.Declined(default!)));
        Assert.Collection(
            log.All.Where(static line => line.Event == 2018).Select(static line => line.Text),
            static text => Assert.Contains("Report.Unstated inherits Attempts = 1 from IReport.Unstated instead of the default (15", text),
            static text => Assert.Contains("Timeout = 5s from IReport.Unstated instead of the default (30m", text));

        async Task<WorkflowState> RunAsync<T>(Expression<Action<T>> call) =>
            (await (await cluster.Client.EnqueueAsync(call)).EndAsync()).State;
    }

    private sealed class Report : IReport
    {
        [SwimTask("report:unstated", HeartbeatTimeout = "3s")]
        public void Unstated(TaskContext task) => FailTwice(task);

        [SwimTask("report:confirmed", InheritInterfaceSettings = true)]
        public void Confirmed(TaskContext task) => FailTwice(task);

        [SwimTask("report:declined", InheritInterfaceSettings = false)]
        public void Declined(TaskContext task) => FailTwice(task);

        private static void FailTwice(TaskContext task)
        {
            if (task.Attempt < 3) throw new IOException("The printer is busy.");
        }
    }
}
