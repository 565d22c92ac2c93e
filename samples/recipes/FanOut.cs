namespace Recipes;

/// <summary>Publishes photos, three at a time. A photo that fails is left out, and does not stop the others.</summary>
internal sealed class Album(WorkflowContext wf)
{
    [SwimWorkflow("album")]
    public Task<string?[]> PublishAsync(string[] photos) => wf.MapAsync(photos, limit: 3, PublishOneAsync);

    private async Task<string?> PublishOneAsync(string photo)
    {
        try
        {
            var small = await wf.CallAsync((Photos p) => p.Resize(photo));
            return await wf.CallAsync((Photos p) => p.Upload(small));
        }
        catch (StepFailedException)
        {
            return null;
        }
    }
}

internal sealed class Photos(Outside outside)
{
    [SwimTask("photos:resize")]
    public string Resize(string photo, TaskContext task = null!)
    {
        if (!photo.EndsWith(".jpg", StringComparison.OrdinalIgnoreCase))
            throw new TaskFailedException("NO_PHOTO", $"{photo} is not a photo.") { Retryable = false };
        outside.DoOnce(task, $"Resized {photo}");
        return $"small-{photo}";
    }

    [SwimTask("photos:upload")]
    public string Upload(string file, TaskContext task = null!)
    {
        outside.DoOnce(task, $"Uploaded {file}");
        return $"/album/{file}";
    }
}

internal sealed class FanOutRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Album>().AddTasks<Photos>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        string[] photos = ["1.jpg", "2.jpg", "notes.txt", "3.jpg", "4.jpg", "5.jpg"];
        var run = await swim.EnqueueAsync((Album a) => a.PublishAsync(photos));
        var links = await run.ResultAsync();
        outside.Say($"Published {links.Count(link => link is not null)} of {links.Length}");
    }
}
