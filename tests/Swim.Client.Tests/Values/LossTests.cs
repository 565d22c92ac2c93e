using System.Text.Json.Serialization;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>A result that would lose data fails its task.</summary>
public sealed class LossTests
{
    [Fact]
    public async Task A_constant_and_what_is_ignored_for_reading_stay_as_they_are()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static (Ticket ticket) => $"{ticket.Kind} {ticket.IsAdmin}"));

        Assert.Equal("\"ticket False\"", await rig.OutputAsync("a:b", """{"kind":"other","isAdmin":true}"""));
    }

    [Theory]
    [InlineData("a:derived"), InlineData("a:page"), InlineData("a:ordered"), InlineData("a:account"), InlineData("a:text")]
    public async Task A_result_that_would_lose_data_is_invalid_every_time(string tool)
    {
        using var rig = new ValueRig(static swim => swim
            .AddTask("a:derived", static () => new Box<Animal[]>([new Dog("Rex", 3), new Dog("Bo", 1)]))
            .AddTask("a:page", static () => new Page { Total = 9 })
            .AddTask("a:account", static () => Enumerable.Range(1, 1).Select(static cents => new Account().Pay(cents)))
            .AddTask("a:text", static () => "\uD83D")
            .AddTask("a:ordered", static () => new OrderedDictionary<string, int> { ["b"] = 1, ["a"] = 2 }));

        for (var call = 0; call < 2; call++)
        {
            var failure = (await rig.RunAsync(tool)).Failure;
            Assert.Equal(("INVALID_RESULT", true), (failure.Code, failure.Permanent));
        }
    }

    [Fact]
    public async Task An_argument_of_a_type_that_cannot_be_made_fails_its_task()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static (Box<IRule?> box) => 1));

        var failure = (await rig.RunAsync("a:b", """{"value":{"limit":1}}""")).Failure;

        Assert.Equal(("INVALID_ARGUMENT", true), (failure.Code, failure.Message.Contains("IRule", StringComparison.Ordinal)));
    }

    private interface IRule
    {
        int Limit { get; }
    }

    private record Animal(string Name);

    private sealed record Dog(string Name, int Tricks) : Animal(Name);

    private sealed class Page : List<int>
    {
        public int Total { get; set; }
    }

    private sealed class Account
    {
        private int _cents;

        public decimal Euros => _cents / 100m;

        public Account Pay(int cents)
        {
            _cents += cents;
            return this;
        }
    }

    private sealed class Ticket
    {
        public string Kind { get; } = "ticket";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
        public bool IsAdmin { get; private set; }
    }
}
