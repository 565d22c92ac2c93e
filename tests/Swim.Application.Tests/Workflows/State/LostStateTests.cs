using System.Text.Json;
using System.Text.Json.Serialization;
using static Swim.Application.Tests.Workflows.State.CarriedStateTests;
using static Swim.Application.Tests.Workflows.State.Relay;

namespace Swim.Application.Tests.Workflows.State;

public sealed class LostStateTests
{
    [Fact]
    public async Task A_cache_of_delegates_blocks_the_run_and_the_error_names_its_guard()
    {
        var sent = new Pricing();
        sent.Charge(10);

        Assert.Matches(
            @"INVALID_STEP.*Relay.cs:\d+ .* lose Pricing._rules\. It holds a delegate.*\[JsonIgnore\].* also ignore Pricing._isLoaded",
            await RejectAsync(sent));
    }

    [Fact]
    public async Task Every_member_that_would_be_lost_is_named() => Assert.Matches(
        @"lose Hidden<Random>._content\. It holds a Random.* also lose Hidden<Task>._content",
        await RejectAsync((Hide(new Random(1)), Hide(Task.Delay(Timeout.Infinite)))));

    [Theory, InlineData(0, 3_000), InlineData(1_500, 1_000), Trait("Speed", "Slow")]
    public async Task State_that_does_not_fit_blocks_the_run(int publicKilobytes, int privateKilobytes)
    {
        var notes = Hide(Enumerable.Repeat(new string('x', 1_000), privateKilobytes).ToList());

        var reason = await RejectAsync((notes, Hide(7), new string('y', publicKilobytes * 1_000)));

        Assert.Matches(@"lose Hidden<List<String>>._content\. .* exceed 2 MiB", reason);
    }

    [Fact]
    public async Task A_long_chain_of_private_objects_blocks_the_run()
    {
        var chain = Enumerable.Range(0, 100_000).Aggregate(new Hidden<object>(), static (next, _) => Hide<object>(next));

        Assert.Contains("nested too deeply", await RejectAsync(chain));
    }

    [Fact]
    public async Task A_comparer_that_is_a_lambda_blocks_the_run() => Assert.Contains(
        "the argument 'state'", await RejectAsync(new SortedSet<int>([1, 2], Comparer<int>.Create(static (left, right) => right - left))));

    [Fact]
    public async Task A_converter_that_drops_data_blocks_the_run() => Assert.Contains(
        "Correct its JSON converter",
        await RejectAsync(new Item { Name = "a" }.Add(1), json: static json => json.Converters.Add(new NameOnly())));

    [Fact]
    public async Task Nothing_is_added_to_an_only_parameter_that_would_reject_or_absorb_it()
    {
        var closed = await RejectAsync(
            Hide(1), isAlone: true, json: static json => json.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow);
        var open = await RejectAsync(new Dictionary<string, int> { ["swim-state"] = 1, ["a"] = 2 }, isAlone: true);

        Assert.All([closed, open], static reason => Assert.Contains("add a second", reason));
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Large_state_is_carried_completely()
    {
        var sent = Enumerable.Range(0, 30_000).ToDictionary(static key => -key, static key => new Item().Add(key));

        var state = await CarryAsync(sent);

        Assert.Equal(sent.Keys, state.Keys);
        Assert.Equal(Enumerable.Range(0, 30_000), state.Values.Select(static item => item.Counted()));
    }

    public sealed class Pricing
    {
        private readonly List<Func<int, int>> _rules = [];
        private bool _isLoaded;
        private int _total;

        public int Charge(int amount)
        {
            if (!_isLoaded) Load();
            return _total += _rules[0](amount);
        }

        private void Load()
        {
            _rules.Add(static amount => amount * 2);
            _isLoaded = true;
        }
    }

    private sealed class NameOnly : JsonConverter<Item>
    {
        public override Item Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new() { Name = reader.GetString()! };

        public override void Write(Utf8JsonWriter writer, Item value, JsonSerializerOptions options) => writer.WriteStringValue(value.Name);
    }
}
