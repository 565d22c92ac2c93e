namespace Swim.Application.Tests.Handlers;

/// <summary>Equal values share a limit's key, whichever language or document they come from.</summary>
public sealed class LimitKeyTests
{
    private const string Id = "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee";

    public enum Tier { Basic, Gold }

    public static TheoryData<object, string[], string> Spellings { get; } = new()
    {
        { 7, ["7", "7.0", "0.7E+1", "\"7\""], "\"07\"" },
        { 7.50m, ["7.5", "7.50", "\"7.5\""], "\"7.50\"" },
        { long.MaxValue, ["9223372036854775807", "\"9223372036854775807\""], "9223372036854775806" },
        { true, ["true", "\"true\""], "\"True\"" },
        { Guid.Parse(Id), [$"\"{Id}\"", $"\"{Id.ToUpperInvariant()}\""], $"\"{Id.Replace("-", "")}\"" },
        { Tier.Gold, ["\"Gold\""], "1" },
    };

    // The TypeScript and Python packages enqueue a job by name, with its arguments as JSON.
    [Theory, MemberData(nameof(Spellings))]
    public async Task Every_spelling_of_a_value_has_one_key(object value, string[] same, string different)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Accounts>().Services.AddSingleton<Overlaps>());

        await cluster.Client.EnqueueAsync<Accounts>(a => a.Sync(value, 0));
        foreach (var json in same.Append(different))
            await cluster.Client.EnqueueByNameAsync(new() { Handler = "accounts:sync", ArgumentsJson = $"{{\"id\":{json}}}" }, default);
        foreach (var json in same)
        {
            await cluster.Client.StartAsync(
                $"tasks: [{{ id: a, tool: 'accounts:sync', use_handler_settings: true, arguments: {{ id: {json} }} }}]");
        }

        Assert.Equal(((2 * same.Length) + 2, 2), await Overlaps.OfAsync(cluster));
    }

    public sealed class Accounts(Overlaps overlaps)
    {
        [SwimTask("accounts:sync", Concurrency = 1, ConcurrencyBy = nameof(id))]
        public Task Sync(object id, int page = 0) => overlaps.HoldAsync();
    }
}
