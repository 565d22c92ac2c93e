namespace Recipes;

/// <summary>Bills a customer every month until it is cancelled. Each month is a new run, which uses the current code.</summary>
internal sealed class Subscription(WorkflowContext wf)
{
    [SwimWorkflow("subscription")]
    public async Task RunAsync(string customer, DateTimeOffset start, int month)
    {
        // Counting from the start brings the 31st back after February.
        await wf.DelayUntilAsync(start.AddMonths(month));
        try
        {
            await wf.CallAsync((Billing b) => b.Charge(customer, month));
        }
        catch (StepFailedException)
        {
            await wf.CallAsync((Billing b) => b.SendInvoice(customer, month));
        }

        wf.ContinueAs((Subscription s) => s.RunAsync(customer, start, month + 1));
    }
}

internal sealed class Billing(Outside outside)
{
    [SwimTask("billing:charge")]
    public void Charge(string customer, int month, TaskContext task = null!) =>
        outside.DoOnce(task, $"Charged {customer} for month {month + 1}");

    [SwimTask("billing:invoice")]
    public void SendInvoice(string customer, int month, TaskContext task = null!) =>
        outside.DoOnce(task, $"Sent {customer} an invoice for month {month + 1}");
}

internal sealed class SubscriptionRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Subscription>().AddTasks<Billing>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        // It began over a year ago, so fourteen payments are due at once.
        var start = DateTimeOffset.UtcNow.AddMonths(-13);
        await swim.EnqueueAsync<Subscription>(s => s.RunAsync("Ada", start, 0), new() { Key = "subscription-Ada" });
        while (outside.Lines.Length < 14) await Task.Delay(50);
        await swim.CancelByKeyAsync("subscription-Ada");
    }
}
