using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Values;
using Swim.Client.Workflows.Replay;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>A double near the limits of its range is written as a number. Earlier releases have stored it as a string.</summary>
public sealed class ExtremeDoubleTests
{
    private const string Stored = """["1.7976931348623157E+308","-5E-324","1.2345678901234568E-300"]""";

    private static readonly double[] Numbers = [double.MaxValue, -double.Epsilon, 1.2345678901234568E-300];

    private readonly ValueJson _json = new(ValueJson.Complete(new SwimWorkerOptions().Json), NullLogger.Instance);

    [Fact]
    public void It_is_written_as_a_number() => Assert.Equal(Numbers, Written().EnumerateArray().Select(static item => item.GetDouble()));

    [Fact]
    public void A_stored_string_is_read() => Assert.Equal(Numbers, _json.Read<double[]>(Stored));

    [Fact]
    public void A_replay_matches_a_stored_string_of_the_same_value()
    {
        var stored = JsonMatcher.Parse(Stored);

        Assert.Null(JsonMatcher.FindDifference(Written(), stored));
        Assert.Equal(JsonMatcher.HashOf(stored), JsonMatcher.HashOf(Written()));
        Assert.NotNull(JsonMatcher.FindDifference(JsonMatcher.Parse("1E+308"), stored[0]));
        Assert.NotNull(JsonMatcher.FindDifference(JsonMatcher.Parse("7"), JsonMatcher.Parse("\"7\"")));
    }

    private JsonElement Written() => JsonElement.Parse(_json.WriteUtf8(Numbers, typeof(double[])));
}
