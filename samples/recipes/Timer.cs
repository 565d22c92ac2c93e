namespace Recipes;

/// <summary>Sends a reminder at a time that signals can move, forward or back.</summary>
internal sealed class Reminder(WorkflowContext wf)
{
    public static readonly SwimEvent<DateTimeOffset> Moved = new("moved");

    [SwimWorkflow("reminder")]
    public async Task RunAsync(string text, DateTimeOffset due)
    {
        while (await wf.TryWaitForAsync(Moved, due) is (true, var moved)) due = moved;
        await wf.CallAsync((Messenger m) => m.Remind(text));
    }
}

internal sealed class Messenger(Outside outside)
{
    [SwimTask("messenger:remind")]
    public void Remind(string text, TaskContext task = null!) => outside.DoOnce(task, $"Reminder: {text}");
}

internal sealed class TimerRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Reminder>().AddTasks<Messenger>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var now = DateTimeOffset.UtcNow;
        var run = await swim.EnqueueAsync<Reminder>(r => r.RunAsync("return the book", now.AddDays(14)));
        outside.Say("Moving the reminder from two weeks to one second");
        await run.SignalAsync(Reminder.Moved, now.AddSeconds(1));
        await run.ResultAsync();
    }
}
