using System.Text.Json.Serialization;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>What cannot arrive is named, and the application goes on as before.</summary>
public sealed class LossTests
{
    [Fact]
    public async Task A_member_that_cannot_be_restored_is_named_once()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static (Account account) => account.Name));

        for (var call = 0; call < 2; call++)
            Assert.Equal("\"x\"", await rig.OutputAsync("a:b", """{"name":"x","euros":2.5,"rule":{"limit":1},"code":"X"}"""));

        Assert.Matches("^Warning .*: Account.Euros, Account.Rule is written and cannot be read back", Assert.Single(rig.Losses));
    }

    [Fact]
    public async Task A_constant_and_what_is_ignored_for_reading_stay_as_they_are()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static (Ticket ticket) => $"{ticket.Kind} {ticket.IsAdmin}"));

        Assert.Equal("\"ticket False\"", await rig.OutputAsync("a:b", """{"kind":"other","isAdmin":true}"""));
        Assert.Empty(rig.Losses);
    }

    [Theory]
    [InlineData("a:derived", "A Dog is written as a Animal")]
    [InlineData("a:page", "Page.Total is left out")]
    [InlineData("a:ordered", "loses its order")]
    public async Task What_the_serializer_leaves_out_is_named(string tool, string says)
    {
        using var rig = new ValueRig(static swim => swim
            .AddTask("a:derived", static () => new Box<Animal[]>([new Dog("Rex", 3), new Dog("Bo", 1)]))
            .AddTask("a:page", static () => new Page { Total = 9 })
            .AddTask("a:ordered", static () => new OrderedDictionary<string, int> { ["b"] = 1, ["a"] = 2 }));

        await rig.OutputAsync(tool);

        Assert.Contains(says, Assert.Single(rig.Losses), StringComparison.Ordinal);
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
        private string? _code;

        public string Name { get; set; } = "";

        public decimal Euros => _cents / 100m;

        public IRule? Rule { get; private set; }

        public string Code => _code ??= Name.ToUpperInvariant();

        public void Pay(int cents, IRule rule) => (_cents, Rule) = (_cents + cents, rule);
    }

    private sealed class Ticket
    {
        public string Kind { get; } = "ticket";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
        public bool IsAdmin { get; private set; }
    }
}
