namespace Swim.Application.Tests.Schedules;

/// <summary>A schedule that is saved at run time follows the settings that its handler has when an occurrence runs.</summary>
public sealed class ScheduleSettingsTests
{
    [Fact]
    public async Task A_saved_schedule_has_no_copy_of_its_handlers_attempts_and_timeout()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Exports>());
        await cluster.Client.SetScheduleAsync<Exports>("export", "0 0 1 1 *", e => e.Run());

        var run = await cluster.Client.TriggerScheduleAsync(new() { Name = "export" });

        var document = (await cluster.Client.GetInputAsync(new() { WorkflowId = run.WorkflowId })).DocumentJson;
        Assert.DoesNotContain("max_attempts", document, StringComparison.Ordinal);
        Assert.DoesNotContain("timeout_ms", document, StringComparison.Ordinal);
        Assert.Equal(3, (await cluster.Client.WaitAsync(run.WorkflowId)).Tasks[0].Attempt);
    }

    public sealed class Exports
    {
        [SwimTask("exports:run", Attempts = 3, Timeout = "2m")]
        public void Run() => throw new IOException("The disk is full.");
    }
}
