using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Values;

namespace Swim.Application.Tests.Values;

public sealed class JsonNodeTests
{
    private const string Half = "\uD83D";

    private static readonly ValueJson Json = new(FlowOptions.Default.Json, NullLogger.Instance);

    [Fact]
    public void Half_of_a_surrogate_pair_is_rejected()
    {
        object[] values =
        [
            JsonValue.Create(Half), JsonValue.Create(Half[0]), new JsonObject { [Half] = null }, JsonValue.Create(new[] { Half })!,
            new JsonObject { ["a"] = new JsonArray(1, new JsonObject { ["b"] = $"a{Half}b" }) }, new List<JsonArray> { new(Half) },
            new Extensible { Rest = new() { ["a"] = Half } },
        ];

        Assert.All(values, static value =>
        {
            var error = Assert.Throws<ArgumentException>(() => Json.Write(new { Data = value }, typeof(object)));
            Assert.Matches("^At 'Data.*', Half of a surrogate pair", error.Message);
            // A replay writes what its journal already contains.
            Assert.Contains("\\uFFFD", Json.Unchecked.Write(value, value.GetType()), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Other_nodes_are_written_as_they_are_without_the_check()
    {
        const string Text = """{"b":[1.50,"\uD83D\uDE00\uFFFD",null,true],"\uD83D\uDE00":{}}""";
        object[] values =
        [
            JsonNode.Parse(Text)!, JsonSerializer.Deserialize<Dictionary<string, JsonNode?>>("""{"a":"b","c":1,"d":null,"e":true}""")!,
            new JsonObject { ["😀"] = "😀", ["at"] = DateTime.UnixEpoch, ["day"] = JsonValue.Create(DayOfWeek.Monday), ["c"] = 'c' },
            new Extensible { Rest = new() { ["a"] = "b" } }, new { Node = (JsonNode?)null, Value = JsonValue.Create(1) },
        ];

        Assert.All(values, static value => Assert.Equal(Json.Unchecked.Write(value, value.GetType()), Json.Write(value, value.GetType())));
    }

    private sealed class Extensible
    {
        [JsonExtensionData]
        public JsonObject? Rest { get; set; }
    }
}
