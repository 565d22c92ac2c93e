using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Core.Replication;
using Swim.Node.Configuration;
using Swim.Node.Embedding;
using Xunit;

namespace Swim.Node.Tests.Configuration;

/// <summary>Settings as shells, compose files and people write them.</summary>
public sealed class NodeSettingsTests
{
    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("\r")]
    public void An_empty_variable_is_one_that_is_not_set(string value) =>
        Assert.Equal(new NodeOptions() with { Slots = 1 }, Read(name => name == "SWIM_SLOTS" ? "1" : value));

    [Fact]
    public void Spaces_around_a_value_are_ignored()
    {
        var options = Read(Of(("SWIM_DATA", " ./n1 "), ("SWIM_GRPC_PORT", "\u00A07410\r"), ("SWIM_TAGS", "size=15\"")));
        Assert.Equal(("./n1", 7410, "size=15\""), (options.DataDirectory, options.GrpcPort, options.Tags));
    }

    [Theory]
    [InlineData("Swim:Node:Data"), InlineData("SWIM_DATA"), InlineData("ConnectionStrings:swim")]
    public void An_application_rejects_a_quoted_value(string key)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new(key, "\"n1\"")]).Build();
        var error = Assert.Throws<OptionsValidationException>(() => EmbeddedSettings.Read(new(), configuration, static _ => []));
        Assert.StartsWith($"{key} starts with a quotation mark", Assert.Single(error.Failures), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("0", 0L)]
    [InlineData("0s", 0L)]
    [InlineData("90s", 90 * TimeSpan.TicksPerSecond)]
    [InlineData("00:05:00", 5 * TimeSpan.TicksPerMinute)]
    [InlineData("Infinite", long.MaxValue)]
    [InlineData("infinite", long.MaxValue)]
    public void DecideAloneAfter_reaches_the_core(string value, long? ticks) =>
        Assert.Equal(ticks, Read(Of(("SWIM_DECIDE_ALONE_AFTER", value))).ForReplica(new(1), 1).DecideAloneAfter?.Ticks);

    [Fact]
    public void A_negative_DecideAloneAfter_is_rejected() => Assert.StartsWith(
        "--decide-alone-after is negative", Assert.Single(new NodeOptions { DecideAloneAfter = TimeSpan.FromSeconds(-1) }.Validate()),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("yes", true)]
    [InlineData("On", true)]
    [InlineData("TRUE", true)]
    [InlineData("1", true)]
    [InlineData("No", false)]
    [InlineData("off", false)]
    [InlineData("False", false)]
    [InlineData("0", false)]
    public void A_switch_is_on_or_off_in_any_usual_word(string value, bool isOn) => Assert.Equal(isOn, Read(Of(("SWIM_ALLOW_SHELL", value))).AllowShell);

    [Theory]
    [InlineData("SWIM_ALLOW_SHELL", "maybe", "SWIM_ALLOW_SHELL 'maybe' must be true or false")]
    [InlineData("SWIM_RETENTION", "7", "SWIM_RETENTION '7' is not a duration: write a number and ms, s, m, h, d or w")]
    [InlineData("SWIM_DECIDE_ALONE_AFTER", "5", "SWIM_DECIDE_ALONE_AFTER '5' is not a duration, 0 or 'infinite': write a number and")]
    [InlineData("SWIM_DECIDE_ALONE_AFTER", "-1s", "SWIM_DECIDE_ALONE_AFTER '-1s' is not a duration")]
    [InlineData("SWIM_ORCHESTRATOR", "1", "SWIM_ORCHESTRATOR '1' must be decentralized, centralized or hybrid")]
    [InlineData("SWIM_CENTRE_SHARE", "0.5", "SWIM_CENTRE_SHARE '0.5' is not a whole percentage")]
    [InlineData("SWIM_CENTRE_SHARE", "101", "--centre-share 101 is out of range: give 1 to 100")]
    [InlineData("SWIM_INITIAL_MEMBERS", "0", "--initial-members 0 is out of range: give 1 to 5000")]
    [InlineData("SWIM_INITIAL_MEMBERS", "3", "--initial-members 3 needs --seeds")]
    [InlineData("SWIM_REMOVE_DEAD_AFTER", "10ms", "--remove-dead-after is out of range")]
    [InlineData("SWIM_LEAVE_TIMEOUT", "2d", "--leave-timeout is out of range")]
    [InlineData("SWIM_LOG_LEVEL", "loud", "SWIM_LOG_LEVEL 'loud' is not a level")]
    [InlineData("SWIM_SEEDS", "https://n1:7400", "has 'https://n1:7400'")]
    public void What_cannot_be_read_is_named(string name, string value, string says)
    {
        var faults = new List<string>();
        NodeSettings.Read(new Dictionary<string, string>(), Of((name, value)), faults);
        Assert.Contains(says, Assert.Single(faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SWIM_BOOTSTRAP", "true", "leave out --bootstrap")]
    [InlineData("SWIM_ADVERTISE", "shop-0.shop", "--ephemeral needs an IP address in --advertise, not 'shop-0.shop'")]
    public void What_does_not_fit_equal_pods_is_named(string name, string value, string says)
    {
        var faults = new List<string>();
        var variables = Of(("SWIM_SEEDS", "shop"), ("SWIM_INITIAL_MEMBERS", "3"), ("SWIM_EPHEMERAL", "true"), (name, value));
        NodeSettings.Read(new Dictionary<string, string>(), variables, faults);
        Assert.Contains(says, Assert.Single(faults), StringComparison.Ordinal);
    }

    [Fact]
    public void Times_levels_addresses_and_words_are_read_as_people_write_them()
    {
        var options = Read(Of(
            ("SWIM_RETENTION", "2 weeks"), ("SWIM_GRACE", "PT36H"), ("SWIM_LOG_LEVEL", "Warn"), ("SWIM_LOG_FORMAT", "JSON"),
            ("SWIM_REPLICAS", "All"), ("SWIM_SEEDS", "http://n1:7410/, n2 ,HTTP://[::1]:1")));
        Assert.Equal((TimeSpan.FromDays(14), TimeSpan.FromHours(36)), (options.Forgetting.Retention, options.Forgetting.Grace));
        Assert.Equal((LogLevel.Warning, LogFormat.Json, ReplicaSettings.AllMembers), (options.LogLevel, options.LogFormat, options.Replicas));
        Assert.Equal(["n1:7410", "n2:7400", "[::1]:1"], options.Seeds.Select(static seed => seed.ToString()));
    }

    [Fact]
    public void What_Kubernetes_tells_of_a_service_is_no_port_of_a_node() =>
        Assert.Equal(new NodeOptions().GrpcPort, Read(Of(("SWIM_GRPC_PORT", "tcp://10.96.0.7:7400"))).GrpcPort);

    [Theory]
    [InlineData("", "30", 0)]
    [InlineData("Decentralised", "", 0)]
    [InlineData("CENTRALIZED", "30", 100)]
    [InlineData("hybrid", "", 50)]
    [InlineData("Hybrid", "30 %", 30)]
    public void The_mode_says_which_share_a_node_asks_to_plan(string mode, string share, int asked) =>
        Assert.Equal(asked, LocalMemberMeta.Of(Read(Of(("SWIM_ORCHESTRATOR", mode), ("SWIM_CENTRE_SHARE", share))), 1, 2, 3).CentreShare);

    private static Func<string, string?> Of(params (string Name, string Value)[] variables) =>
        name => Array.Find(variables, variable => variable.Name == name).Value;

    private static NodeOptions Read(Func<string, string?> environment)
    {
        var faults = new List<string>();
        var options = NodeSettings.Read(new Dictionary<string, string>(), environment, faults);
        Assert.Equal([], faults);
        return options;
    }
}
