namespace Recipes;

/// <summary>Bills a customer every month. Each year is a new run, so journals stay short and old code can be deleted.</summary>
internal sealed class Subscription(WorkflowContext wf)
{
    [SwimWorkflow("subscription")]
    public async Task RunAsync(string customer, DateTimeOffset start, int firstMonth)
    {
        foreach (var month in Enumerable.Range(firstMonth, 12))
        {
            // Counting from the start brings the 31st back after February.
            await wf.DelayUntilAsync(start.AddMonths(month));
            try
            {
                if (!await wf.CallAsync((Billing b) => b.ChargeIfSubscribed(customer, month))) return;
            }
            catch (StepFailedException)
            {
                await wf.CallAsync((Billing b) => b.SendInvoice(customer, month));
            }
        }

        await wf.CallAsync((Billing b) => b.RenewAsync(customer, start, firstMonth + 12));
    }
}

internal sealed class Billing(Outside outside, SwimClient swim)
{
    // Your database knows who has left. A signal could get lost between two runs.
    [SwimTask("billing:charge")]
    public bool ChargeIfSubscribed(string customer, int month, TaskContext task = null!)
    {
        if (outside.Lines.Contains($"{customer} has left")) return false;
        outside.DoOnce(task, $"Charged {customer} for month {month + 1}");
        return true;
    }

    [SwimTask("billing:invoice")]
    public void SendInvoice(string customer, int month, TaskContext task = null!) =>
        outside.DoOnce(task, $"Sent {customer} an invoice for month {month + 1}");

    // With this key, a second attempt starts no second run.
    [SwimTask("billing:renew")]
    public Task RenewAsync(string customer, DateTimeOffset start, int firstMonth, TaskContext task = null!) =>
        swim.EnqueueAsync<Subscription>(s => s.RunAsync(customer, start, firstMonth), new() { Key = task.IdempotencyKey });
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
    }
}
