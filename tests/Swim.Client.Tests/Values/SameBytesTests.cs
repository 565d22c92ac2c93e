using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Client.Flows;
using Swim.Client.Tests.Flows;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>Input and document decide the ID of a workflow with a key, so what version 0.3.1 wrote correctly must not change.</summary>
public sealed class SameBytesTests
{
    [Fact]
    public void An_input_is_written_with_the_options_of_the_web()
    {
        using var client = new SwimClient();
        object input = new { Level = Level.Gold, Size = Size.Large, Price = 10.50m, Text = "é<", Line = new Line(2), None = (int?)null };

        Assert.Equal(
            """{"level":1,"size":"L","price":10.50,"text":"\u00E9\u003C","""
                + """ "line":{"count":2,"kind":"line","isLarge":false,"twice":4},"none":null}""".Trim(),
            client.WriteJson(input));
        Assert.All<object>([new Basket().With("tea", 4), Marked.Sample(), new Cat(1, 9), new Twins()], value =>
            Assert.Equal(JsonSerializer.Serialize(value, JsonSerializerOptions.Web), client.WriteJson(value)));
    }

    [Fact]
    public void A_type_whose_field_has_the_name_of_a_property_is_still_read()
    {
        using var client = new SwimClient();

        Assert.Equal(5, client.ReadJson<Twins>("""{"count":5}""")!.Count);
    }

    [Fact]
    public void The_option_gives_the_client_and_its_flows_the_json_of_the_handlers()
    {
        using var rig = new ValueRig(static swim =>
            swim.ShareJsonWithClient().Configure(static options => options.Json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower));

        Assert.Equal("""{"member_level":"Gold"}""", rig.Client.WriteJson(new { MemberLevel = Level.Gold }));
        Assert.True(rig.Client.ReadJson<Either<int, int>>("""{"is_left":true}""")!.IsLeft);
        Assert.Same(JsonNamingPolicy.SnakeCaseLower, new FlowOptions().For(rig.Client.Json).Json.PropertyNamingPolicy);
    }

    [Fact]
    public void A_flow_does_not_pass_what_the_constructor_makes_anew() => Assert.Equal(
        """{"name":"flow","tasks":[{"id":"b-1","tool":"a:b","arguments":{"count":"${{ $INPUT['count'] }}"}}],"output":"$OUTPUT[b-1]"}""",
        Flow.Step<Line, int>("a:b").ToDocument());

    [Fact]
    public void A_flow_passes_members_without_a_setter_and_may_still_build_their_type()
    {
        var (run, echo) = (new VirtualRun(), Flow.Step<Holder, List<int>>("builtin:echo"));

        Assert.Equal([1, 2], run.Run(echo, new Holder { Value = { 2 } }));
        Assert.Equal([1], run.Run(Flow.Identity<int>().Select(_ => new Holder()).Then(echo), 0));
        Assert.Equal(7, run.Run(Flow.Identity<string>().Select(name => new Tally { Name = name }).Select(_ => 7), "x"));
    }

    [Fact]
    public void A_flow_passes_a_member_whose_default_cannot_be_written() =>
        Assert.Equal([1, 2], new VirtualRun().Run(Flow.Step<Sealed, int[]>("builtin:echo"), new Sealed().With(2)));

    private sealed class Sealed
    {
        public ImmutableArray<int> Value { get; private set; } = [1];

        public Sealed With(int item) => new() { Value = Value.Add(item) };
    }

    private sealed record Line(int Count)
    {
        public string Kind { get; } = "line";

        public bool IsLarge { get; } = Count > 100;

        public int Twice => 2 * Count;
    }

    private sealed class Holder
    {
        public List<int> Value { get; } = [1];
    }

    private sealed class Tally
    {
        public string Name { get; set; } = "";

        public int Count { get; private set; }
    }

    [SuppressMessage("Design", "CA1051", Justification = "The field is what is tested.")]
    private sealed class Twins
    {
        [JsonPropertyName("count")]
        public int Stored = 1;

        public int Count { get => Stored; set => Stored = value; }
    }
}
