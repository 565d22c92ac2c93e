namespace Recipes;

internal static class Program
{
    private static readonly Dictionary<string, IRecipe> All = new(StringComparer.OrdinalIgnoreCase)
    {
        ["saga"] = new SagaRecipe(),
        ["polling"] = new PollingRecipe(),
        ["subscription"] = new SubscriptionRecipe(),
        ["timer"] = new TimerRecipe(),
        ["cart"] = new CartRecipe(),
        ["chat"] = new ChatRecipe(),
        ["mutex"] = new MutexRecipe(),
        ["fan-out"] = new FanOutRecipe(),
        ["agent"] = new AgentRecipe(),
    };

    private static async Task<int> Main(string[] args)
    {
        switch (args)
        {
            case ["order-server"]:
                await OrderServer.RunAsync();
                return 0;
            case [var name] when All.TryGetValue(name, out var recipe):
                await TemporaryNode.RunAsync(recipe.AddTo, recipe.RunAsync, new Outside(Console.Out));
                return 0;
            default:
                await Console.Error.WriteLineAsync($"Name one recipe: {string.Join(", ", All.Keys)}.");
                return 2;
        }
    }
}
