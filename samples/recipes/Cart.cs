namespace Recipes;

/// <summary>Keeps a cart until it is ordered, or left alone for a week. Signals change it, and the status shows it.</summary>
internal sealed class Cart(WorkflowContext wf)
{
    // Signals of one name arrive in order, so a checkout never overtakes a change.
    public static readonly SwimEvent<CartChange?> Changed = new("changed");

    // These keep the status within its 32 KiB.
    private const int ItemsMax = 100;
    private const int NameLengthMax = 40;

    private readonly SortedDictionary<string, int> _items = new(StringComparer.Ordinal);

    [SwimWorkflow("cart")]
    public async Task<string> RunAsync(string customer)
    {
        while (await wf.TryWaitForAsync(Changed, TimeSpan.FromDays(7)) is (true, var change))
        {
            if (change is { Item.Length: > 0 and <= NameLengthMax }) Set(change.Item, change.Count);
            wf.SetStatus(_items);
            if (change is { Checkout: true } && _items.Count > 0) return await wf.CallAsync((Till t) => t.Order(customer, _items));
        }

        return "abandoned";
    }

    private void Set(string item, int count)
    {
        _items.Remove(item);
        if (count > 0 && _items.Count < ItemsMax) _items.Add(item, count);
    }
}

/// <summary>Sets the count of an item, or orders the cart.</summary>
internal sealed record CartChange(string? Item = null, int Count = 0, bool Checkout = false);

internal sealed class Till(Outside outside)
{
    [SwimTask("till:order")]
    public string Order(string customer, SortedDictionary<string, int> items, TaskContext task = null!)
    {
        outside.DoOnce(task, $"{customer} ordered {string.Join(", ", items.Select(item => $"{item.Value} {item.Key}"))}");
        return "ordered";
    }
}

internal sealed class CartRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) => swim.AddWorkflows<Cart>().AddTasks<Till>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var cart = await swim.EnqueueAsync<Cart>(c => c.RunAsync("Ada"), new() { Key = "cart-17" });
        await cart.SignalAsync(Cart.Changed, new CartChange("tea", 2));
        await cart.SignalAsync(Cart.Changed, new CartChange("cake", 1));

        // A signal is acknowledged when it is stored, and the status follows.
        Dictionary<string, int>? items;
        while ((items = await cart.StatusAsync<Dictionary<string, int>>()) is not { Count: 2 }) await Task.Delay(50);
        outside.Say($"In the cart: {string.Join(", ", items.Keys)}");

        await cart.SignalAsync(Cart.Changed, new CartChange(Checkout: true));
        await cart.ResultAsync();
    }
}
