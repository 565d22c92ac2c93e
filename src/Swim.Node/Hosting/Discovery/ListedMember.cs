using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Core.Primitives;

namespace Swim.Node.Hosting.Discovery;

/// <summary>What a member writes of itself into the list of discovery. A node that has neither joined nor founded writes nothing.</summary>
/// <param name="Node">Its ID.</param>
/// <param name="Machine">The name of its machine, since a loopback address is the same on all.</param>
/// <param name="Address">Its gRPC address.</param>
/// <param name="Cluster">A label that it copies from the first listed member that it knows. Two labels are two clusters.</param>
/// <param name="Keys">The fingerprints of its keys.</param>
/// <param name="AllEphemeral">True if no member that it knows has a lasting disk.</param>
/// <param name="Renewed">Only a change of this counts, so the clocks need not agree.</param>
internal sealed record ListedMember(
    string Node, string Machine, string Address, string Cluster, IReadOnlyList<string> Keys, bool AllEphemeral, DateTimeOffset Renewed)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        // The application may have turned the default resolver off.
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>True if it may have jobs that no other member has, so that only a person may remove it.</summary>
    public bool HasSoleCopies { get; init; }

    [JsonIgnore]
    public NodeId Id => NodeId.TryParse(Node, out var id) ? id : NodeId.None;

    /// <exception cref="InvalidDataException">It is no such list. To take it for an empty one could found a second cluster.</exception>
    public static List<ListedMember> Parse(string text)
    {
        const string Damaged = "The row is damaged. Delete it, and the running members write it again.";
        try
        {
            var list = JsonSerializer.Deserialize<List<ListedMember>>(text, Json);
            return list?.TrueForAll(static entry => entry is not null) == true ? list : throw new InvalidDataException(Damaged);
        }
        catch (JsonException)
        {
            throw new InvalidDataException(Damaged);
        }
    }

    public static string Format(List<ListedMember> list) => JsonSerializer.Serialize(list, Json);

    /// <summary>One common key is enough, since keys are changed on one member after the other.</summary>
    public bool SharesKeysWith(ListedMember other) => Keys.Count + other.Keys.Count == 0 || Keys.Intersect(other.Keys).Any();
}
