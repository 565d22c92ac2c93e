namespace Recipes;

/// <summary>Asks a slow service for its result, less and less often, and gives up after a day.</summary>
internal sealed class Export(WorkflowContext wf)
{
    [SwimWorkflow("export")]
    public async Task<string> RunAsync(int pages)
    {
        var ticket = await wf.CallAsync((Exporter e) => e.Start(pages));
        var deadline = wf.Now.AddDays(1);
        for (var seconds = 1; wf.Now < deadline; seconds = Math.Min(seconds * 2, 3_600))
        {
            await wf.DelayAsync(TimeSpan.FromSeconds(seconds));
            if (await wf.CallAsync((Exporter e) => e.FindFile(ticket)) is { } file) return file;
        }

        throw new TaskFailedException("EXPORT_TOO_SLOW", "The export was not ready within a day.");
    }
}

internal sealed record Ticket(int Pages);

/// <summary>Stands for a service that has finished one more page whenever it is asked.</summary>
internal sealed class Exporter(Outside outside)
{
    private const string Asked = "Asked for the file";

    [SwimTask("exporter:start")]
    public Ticket Start(int pages, TaskContext task = null!)
    {
        outside.DoOnce(task, "Started the export");
        return new Ticket(pages);
    }

    [SwimTask("exporter:find-file")]
    public string? FindFile(Ticket ticket, TaskContext task = null!)
    {
        outside.DoOnce(task, Asked);
        return outside.Lines.Count(line => line == Asked) >= ticket.Pages ? "export.pdf" : null;
    }
}

internal sealed class PollingRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Export>().AddTasks<Exporter>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var run = await swim.EnqueueAsync((Export e) => e.RunAsync(2));
        outside.Say($"Ready: {await run.ResultAsync()}");
    }
}
