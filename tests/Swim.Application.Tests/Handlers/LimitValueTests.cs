namespace Swim.Application.Tests.Handlers;

/// <summary>Calls share a limit if they give the handler the same value, in whichever form they were sent.</summary>
public sealed class LimitValueTests
{
    public enum Tier { Basic, Gold }

    [Flags]
    public enum Rights { None = 0, Read = 1, Write = 2 }

    // Each row has the arguments that give the handler one value, and then arguments that give it another.
    [Theory]
    [InlineData("number", "{'id':7}|{'id':7.0}|{'id':'7'}|{'ID':'07'}|{}", "{'id':70}")]
    [InlineData("amount", "{'amount':7.5}|{'amount':'7.50'}", "{'amount':75}")]
    [InlineData("text", "{'region':'eu'}|{}", "{'region':null}")]
    [InlineData("text", "{'region':'7'}|{'Region':'7'}", "{'region':'07'}")]
    [InlineData("tier", "{'tier':'Gold'}|{'tier':'gold'}|{'tier':1}|{}", "{'tier':0}")]
    [InlineData("rights", "{'rights':3}|{'rights':'Read, Write'}|{'rights':'write,read'}", "{'rights':'Read'}")]
    [InlineData("time", "{'at':'2027-01-01T00:00:00.000Z'}|{'at':'2027-01-01T01:00:00+01:00'}", "{'at':'2027-01-01T00:00:00.001Z'}")]
    [InlineData("member", "{'account':7}|{'swim-value':{'Account':'7'}}|{'account':7,'region':'us'}", "{'account':8}")]
    [InlineData("initialized", "{'account':1}|{'account':2,'region':'eu'}", "{'account':1,'region':'us'}")]
    [InlineData("record", "{'account':7,'tags':[1,2]}|{'Account':'7','region':'eu','tier':1,'tags':[2,'1']}", "{'account':7,'tags':[1]}")]
    public async Task The_key_is_the_value_that_the_handler_gets(string handler, string same, string different)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Accounts>().Services.AddSingleton<Overlaps>());
        string[] calls = [.. same.Split('|'), different];

        foreach (var json in calls)
            await cluster.Client.EnqueueByNameAsync(new() { Handler = $"by:{handler}", ArgumentsJson = json.Replace('\'', '"') }, default);

        Assert.Equal((calls.Length, 2), await Overlaps.OfAsync(cluster));
    }

    public sealed record Payout(int Account, Tier Tier = Tier.Gold, HashSet<int>? Tags = null)
    {
        public string Region { get; init; } = "eu";
    }

    public sealed class Accounts(Overlaps overlaps)
    {
        [SwimTask("by:number", Concurrency = 1, ConcurrencyBy = nameof(id))]
        public Task ByNumber(int id = 7) => overlaps.HoldAsync();

        [SwimTask("by:amount", Concurrency = 1, ConcurrencyBy = nameof(amount))]
        public Task ByAmount(decimal amount) => overlaps.HoldAsync();

        [SwimTask("by:text", Concurrency = 1, ConcurrencyBy = nameof(region))]
        public Task ByText(string? region = "eu") => overlaps.HoldAsync();

        [SwimTask("by:tier", Concurrency = 1, ConcurrencyBy = nameof(tier))]
        public Task ByTier(Tier? tier = Tier.Gold) => overlaps.HoldAsync();

        [SwimTask("by:rights", Concurrency = 1, ConcurrencyBy = nameof(rights))]
        public Task ByRights(Rights rights) => overlaps.HoldAsync();

        [SwimTask("by:time", Concurrency = 1, ConcurrencyBy = nameof(at))]
        public Task ByTime(DateTimeOffset at) => overlaps.HoldAsync();

        [SwimTask("by:member", Concurrency = 1, ConcurrencyBy = nameof(Payout.Account))]
        public Task ByMember(Payout payout) => overlaps.HoldAsync();

        [SwimTask("by:initialized", Concurrency = 1, ConcurrencyBy = nameof(Payout.Region))]
        public Task ByInitializedMember(Payout payout) => overlaps.HoldAsync();

        [SwimTask("by:record", Concurrency = 1, ConcurrencyBy = nameof(payout))]
        public Task ByRecord(Payout payout) => overlaps.HoldAsync();
    }
}
