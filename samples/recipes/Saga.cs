namespace Recipes;

/// <summary>Books a whole trip or nothing. If a step fails or the run is cancelled, the undos run in reverse order.</summary>
internal sealed class Trip(WorkflowContext wf)
{
    [SwimWorkflow("trip")]
    public async Task<string> BookAsync(string city, string card)
    {
        var flight = await wf.CallAsync((Agency a) => a.Book("flight", city), undo: (a, booking) => a.Cancel(booking.Id));
        var hotel = await wf.CallAsync((Agency a) => a.Book("hotel", city), undo: (a, booking) => a.Cancel(booking.Id));
        await wf.CallAsync((Agency a) => a.Charge(card, flight.Price + hotel.Price), undo: a => a.Refund(card));
        return $"{flight.Id} and {hotel.Id}";
    }
}

internal sealed record Booking(string Id, int Price);

internal sealed class Agency(Outside outside)
{
    [SwimTask("agency:book")]
    public Booking Book(string kind, string city, TaskContext task = null!)
    {
        var booking = new Booking($"{kind}-{city}", 200);
        outside.DoOnce(task, $"Booked {booking.Id}");
        return booking;
    }

    [SwimTask("agency:cancel")]
    public void Cancel(string bookingId, TaskContext task = null!) => outside.DoOnce(task, $"Cancelled {bookingId}");

    [SwimTask("agency:charge")]
    public void Charge(string card, int amount, TaskContext task = null!)
    {
        if (card == "declined") throw new TaskFailedException("CARD_DECLINED", "The card was declined.") { Retryable = false };
        outside.DoOnce(task, $"Charged {amount}");
    }

    [SwimTask("agency:refund")]
    public void Refund(string card, TaskContext task = null!) => outside.DoOnce(task, $"Refunded card {card}");
}

internal sealed class SagaRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Trip>().AddTasks<Agency>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var run = await swim.EnqueueAsync((Trip t) => t.BookAsync("Oslo", "declined"));
        var ended = await run.Workflow.EndAsync();
        outside.Say($"{ended.State}, with {ended.Rollback.Undone} steps undone");
    }
}
