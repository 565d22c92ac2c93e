using System.Text.Json;
using System.Text.Json.Serialization;
using FsCheck.Fluent;
using Swim.Client.Flows;
using Xunit;
using static Swim.Client.Tests.Flows.Maths;

namespace Swim.Client.Tests.Flows;

[Trait("Speed", "Slow")]
public sealed class FlowTests
{
    private static readonly Number One = new(1);

    // A repeated submission with an idempotency key must stay the same workflow after an upgrade of the client.
    [Fact]
    public void The_document_is_what_a_person_would_write()
    {
        var step = Inc.WithRetry(3, TimeSpan.FromSeconds(1)).WithTimeout(TimeSpan.FromMinutes(1)).AtMostOnce();
        var document = step.Then(Inc).ToDocument(new() { Name = "twice", Timeout = TimeSpan.FromHours(1), NeedsMajority = true });
        Assert.Equal(VirtualRun.Canonical("""
            name: twice
            timeout: 1h
            consistency: majority
            tasks:
              - id: inc-1
                tool: maths:inc
                arguments: { value: "${{ $INPUT['value'] }}" }
                retry: { max_attempts: 3, backoff_ms: 1s }
                timeout_ms: 1m
                at_most_once: true
              - { id: inc-2, tool: "maths:inc", arguments: { value: "${{ $OUTPUT[inc-1]['value'] }}" } }
            output: $OUTPUT[inc-2]
            """), VirtualRun.Canonical(document));
    }

    [Fact]
    public void A_step_used_twice_has_two_effects_and_an_output_used_twice_has_one()
    {
        var (twice, once) = (new VirtualRun(), new VirtualRun());
        Assert.Equal(twice.Run(Inc.Zip(Inc), One), once.Run(Inc.Then(Same.Zip(Same)), One));
        Assert.Equal((2, 1), (twice.Worker.Effects.Count, once.Worker.Effects.Count));
    }

    [Fact]
    public void A_failure_stops_what_follows_even_if_its_output_is_not_used()
    {
        Flow<Number, Number>[] flows = [Note, Note.Select(_ => One), Note.Zip(Same, (_, x) => x), Same.If(x => x.IsEven, Same, Note)];
        Assert.All(flows, static flow =>
        {
            var run = new VirtualRun { Worker = { Broken = Note.Tool } };
            Assert.Equal("BROKEN", run.Start(flow.Then(Inc), One).Failure().Code);
            Assert.Single(run.Worker.Attempts);
        });
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_chain_of_1000_steps_has_one_hash_and_runs()
    {
        var steps = Enumerable.Repeat<Flow<Number, Number>>(Inc, 1_000).ToList();
        var chain = steps.Aggregate(static (all, step) => all.Then(step));
        Assert.Equal(VirtualRun.HashOf(chain), VirtualRun.HashOf(steps.Aggregate(static (all, step) => step.Then(all))));
        Assert.Equal(1_001, new VirtualRun().Run(chain, One).Value);
    }

    [Fact]
    public void Choices_nest_deeper_than_children()
    {
        var flow = Enumerable.Range(0, 20).Aggregate(Same.Then(Inc), static (inner, _) => Same.If(x => x.IsEven, Same, inner));
        Assert.Equal((new Number(2), new Number(4)), new VirtualRun().Run(flow.Beside(flow), (One, new Number(4))));
    }

    [Fact]
    public void The_input_may_be_a_case_a_list_or_null()
    {
        var (run, choice) = (new VirtualRun(), Flow.Choose(Inc, Flow.Identity<int>().Select(x => new Number(x))));
        Assert.Equal((2, 7), (run.Run(choice, One).Value, run.Run(choice, 7).Value));
        Assert.Equal([new(2), new(7)], run.Run(Flow.Identity<List<Either<Number, int>>>().Map(choice, maxConcurrency: 1), [One, 7]));
        Assert.Equal([[], [new(2)]], run.Run(Flow.Identity<Number[][]>().Map(Flow.Identity<Number[]>().Map(Inc)), [[], [One]]));
        Assert.Null(run.Run(Flow.Identity<string?>(), null));
    }

    [Fact]
    public void Text_stays_text_wherever_it_stands()
    {
        var run = new VirtualRun();
        var pieces = Gen.Elements(
            "$", "$5", "{", "}}", ".", "[0]", " ", "'", "\"", "\\", "\n", "é😀", "$INPUT", "$INPUT.text", "$ITEM", "$OUTPUT[echo-1]",
            "OUTPUT[", "$SECRET[a]", "${{ $RUN.id }}", "${{", "${OUTPUT[echo-1]}", "{{ tasks.echo-1.outputs.x }}", "$input.text");
        Sample.ForAll(Gen.Choose(1, 5).SelectMany(pieces.ArrayOf).Select(string.Concat), count: 40, seed: 1, text =>
        {
            var (given, words) = (Flow.Identity<Words>(), new Words(text));
            var echoed = given.Select(_ => new Echo<Words>(words)).Then(Flow.Step<Echo<Words>, Words>("builtin:echo"));
            var looped = given.Select(x => new[] { x, words }).Map(given.Zip(echoed));
            var (outer, inner) = run.Run(echoed.Zip(given.Select(_ => words)).Zip(looped), words);
            Assert.Equal(Enumerable.Repeat((words, words), 3), inner.Append(outer));
        });
    }

    [Fact]
    public void Properties_go_by_their_json_names_and_may_be_left_out()
    {
        var json = new SwimWorkerOptions().Json;
        json.PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower;
        json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault;
        var run = new VirtualRun { Options = new() { Json = json } };
        var copy = Flow.Identity<Odd>().Select(x => new Odd { In = x.In, NetPrice = x.NetPrice, Day = x.Day });
        Odd[] values = [new(), new() { In = "a", NetPrice = 1234567890.123456789012345678m, Day = DayOfWeek.Friday }];
        Assert.All(values, value => Assert.Equal(value, run.Run(copy, value)));
    }

    [Fact]
    public void What_cannot_work_is_refused_before_it_is_submitted()
    {
        Refused<ArgumentException>("Compute '(x.Value + 1)'", static () => Same.Select(x => new Number(x.Value + 1)));
        Refused<ArgumentException>("[SwimTask]", static () => Flow.Step((Maths _, Number x) => x.ToString()));
        Refused<InvalidOperationException>("with Bind", static () => Inc.Then(Round).ToDocument());
        Refused<InvalidOperationException>("into a record", static () => Flow.Step<int, int>("a:b").ToDocument());
        Refused<InvalidOperationException>("String.Length", static () => Flow.Identity<string>().Select(x => x.Length).ToDocument());
        Refused<InvalidOperationException>("must set", static () => Same.Select(x => new Odd { NetPrice = x.Value }).ToDocument());
        Refused<InvalidOperationException>("no 'isEven'", static () => Same.Select(x => new Number(x.Value).IsEven).ToDocument());
    }

    private static void Refused<T>(string words, Func<object> make)
        where T : Exception => Assert.Contains(words, Assert.Throws<T>(make).Message, StringComparison.Ordinal);

    private sealed record Echo<T>(T Value);

    private sealed record Odd
    {
        [JsonPropertyName("it's }} $INPUT\\")]
        public string? In { get; init; }

        public decimal NetPrice { get; init; }

        public DayOfWeek Day { get; init; }
    }
}
