using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Values;

namespace Swim.Application.Tests.Workflows.Versions;

public sealed class UnreadMemberFinderTests
{
    private static readonly ValueJson Json = new(ValueJson.Complete(new SwimWorkerOptions().Json), NullLogger.Instance);

    [Theory]
    [InlineData(typeof(Payment), """{"kind":"card","NUMBER":"1"}""", "")]
    [InlineData(typeof(Payment[]), """[null,{"digits":"1","kind":"card"}]""", "Card.digits Weak")]
    [InlineData(typeof(Payment), """{"kind":2,"number":"1"}""", "Cash.number None")]
    [InlineData(typeof(ReadOnlyCollection<Cash>), """[{"a":1},{"a":2,"b":null}]""", "Cash.a None")]
    [InlineData(typeof(List<Cash>), """{"$id":"1","$values":[{"$id":"2","a":1},{"$ref":"2"}]}""", "Cash.a None")]
    [InlineData(typeof(Point?), """{"left":1}""", "Point.left Strong")]
    [InlineData(typeof(Bill), """{"amount":1,"total":1}""", "")]
    [InlineData(typeof(Bill), """{"total":1}""", "Bill.total Strong")]
    [InlineData(typeof(Bill), """{"amount":1,"hidden":1}""", "Bill.hidden None")]
    [InlineData(typeof(Extensible), """{"a":1}""", "")]
    [InlineData(typeof(JsonElement), """{"a":1}""", "")]
    [InlineData(typeof(Cash[]), """[{"\ud800":1},{"a":1}]""", "Cash.a None")]
    [InlineData(typeof(KeyValuePair<int, Cash>), """{"value":{"a":1},"key":1}""", "Cash.a None")]
    [InlineData(typeof(object), """{"a":1}""", "")]
    public void Only_members_that_deserialization_drops_are_found(Type type, string stored, string expected) =>
        Assert.Equal(expected, string.Join(", ", UnreadMemberFinder.Find(stored, type, Json).Select(static one => $"{one} {one.Evidence}")));

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind"), JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Cash), 2)]
    public abstract record Payment;

    public sealed record Card(string? Number) : Payment;

    public sealed record Cash : Payment;

    public record struct Point(int X);

    public sealed class Bill
    {
        public int Amount { get; private set; }

        public int Total => Amount;

        [JsonIgnore]
        public int Hidden { get; set; }
    }

    public sealed class Extensible
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; init; }
    }
}
