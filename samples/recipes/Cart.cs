namespace Recipes;

/// <summary>Keeps a cart until it is ordered or a week has passed.</summary>
internal sealed class Cart(WorkflowContext wf)
{
    public static readonly SwimEvent<string> Added = new("added");
    public static readonly SwimRequest<List<string>> Items = new("items");
    public static readonly SwimRequest<string, string> Checkout = new("checkout");

    [SwimWorkflow("cart")]
    public async Task RunAsync(List<string> items)
    {
        string? receipt = null;
        wf.On(Added, items.Add);
        wf.On(Items, () => items);
        wf.On(Checkout, async card => receipt = await wf.CallAsync((Till t) => t.Order(card, items)));

        var inTime = await wf.WaitUntilAsync(() => receipt is not null || wf.IsLong, TimeSpan.FromDays(7));
        if (inTime && receipt is null) wf.ContinueAs((Cart c) => c.RunAsync(items));
    }
}

internal sealed class Till(Outside outside)
{
    [SwimTask("till:order")]
    public string Order(string card, List<string> items, TaskContext task = null!)
    {
        if (card == "declined") throw new TaskFailedException("DECLINED", "The card was declined.") { Retryable = false };
        outside.DoOnce(task, $"Ordered {string.Join(", ", items)}");
        return $"{items.Count} items paid";
    }
}

internal sealed class CartRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Cart>().AddTasks<Till>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var cart = swim.Entity("cart-17", (Cart c) => c.RunAsync(new()));
        await cart.SignalAsync(Cart.Added, "tea");
        await cart.SignalAsync(Cart.Added, "cake");
        outside.Say($"In the cart: {string.Join(", ", await cart.AskAsync(Cart.Items))}");
        outside.Say(await cart.AskAsync(Cart.Checkout, "4242"));
    }
}
