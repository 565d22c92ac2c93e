namespace Recipes;

/// <summary>Grants a resource to one caller at a time, in the order of their requests, for at most five minutes.</summary>
internal sealed class Lease(WorkflowContext wf)
{
    public static readonly SwimRequest<long> Acquire = new("acquire");
    public static readonly SwimEvent<long> Release = new("release");

    [SwimWorkflow("lease")]
    public async Task RunAsync(long token)
    {
        var isHeld = false;
        wf.On(Acquire, () =>
        {
            isHeld = true;
            return ++token;
        });

        while (!wf.IsLong)
        {
            await wf.WaitUntilAsync(() => isHeld);

            // Handlers don't run here, so other callers wait in line. A late release has an older token, and is ignored.
            var expiry = wf.Now.AddMinutes(5);
            while (isHeld) isHeld = await wf.TryWaitForAsync(Release, expiry) is (true, var released) && released != token;
        }

        wf.ContinueAs((Lease l) => l.RunAsync(token));
    }
}

/// <summary>Prints a document while it holds the printer's lease. It fails if the printer isn't free within ten minutes.</summary>
internal sealed class PrintJob(WorkflowContext wf)
{
    [SwimWorkflow("print-job")]
    public async Task RunAsync(string document)
    {
        var lease = wf.Entity("printer", (Lease l) => l.RunAsync(0));

        // Cancellation doesn't withdraw a request, so a cancelled run must still receive its token in order to release it.
        var token = await lease.AskAsync(Lease.Acquire, new SendStepOptions { Deadline = wf.Now.AddMinutes(10), Cleanup = true });
        try
        {
            var whileHeld = new StepOptions { TotalTimeout = TimeSpan.FromMinutes(4), WaitForStop = true };
            await wf.CallAsync((Printer p) => p.PrintAsync(document, token), whileHeld);
        }
        finally
        {
            await lease.SignalAsync(Lease.Release, token, new SendStepOptions { Cleanup = true });
        }
    }
}

internal sealed class Printer(Outside outside)
{
    [SwimTask("printer:print")]
    public async Task PrintAsync(string document, long token, TaskContext task = null!)
    {
        if (!document.EndsWith(".pdf", StringComparison.OrdinalIgnoreCase))
            throw new TaskFailedException("NO_PDF", $"{document} is not a PDF file.") { Retryable = false };
        outside.Say($"Printing job {token}");
        await Task.Delay(TimeSpan.FromMilliseconds(10), task.CancellationToken);
        outside.Say($"Printed job {token}");
    }
}

internal sealed class MutexRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Lease>().AddWorkflows<PrintJob>().AddTasks<Printer>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var report = await swim.EnqueueAsync<PrintJob>(j => j.RunAsync("report.pdf"));
        var invoice = await swim.EnqueueAsync<PrintJob>(j => j.RunAsync("invoice.pdf"));
        await Task.WhenAll(report.EndAsync(), invoice.EndAsync());
    }
}
