using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Core.Primitives;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// One member's entry in the discovery table, where the list is stored as JSON. A node writes its entry only after it has joined or created
/// a cluster.
/// </summary>
/// <param name="Node">The member's node ID.</param>
/// <param name="Machine">The name of the member's machine, because a loopback address is the same on every machine.</param>
/// <param name="Address">The member's gRPC address.</param>
/// <param name="Cluster">
/// A label that the member copies from the first listed member that it knows. Different labels mean different clusters.
/// </param>
/// <param name="Keys">The fingerprints of the member's cluster keys.</param>
/// <param name="AllEphemeral">True if no node that the member knows has a persistent disk.</param>
/// <param name="Renewed">The time of the last renewal. Only a change of this value matters, so the clocks don't need to agree.</param>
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

    /// <summary>True if the member may have jobs that no other member has, so that only an operator may remove it.</summary>
    public bool HasSoleCopies { get; init; }

    [JsonIgnore]
    public NodeId Id => NodeId.TryParse(Node, out var id) ? id : NodeId.None;

    /// <exception cref="InvalidDataException">
    /// The text isn't a valid list. Treating it as an empty list could create a second cluster.
    /// </exception>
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

    /// <summary>
    /// Returns true if two members can communicate. One common key is enough, because keys are rotated on one member at a time.
    /// </summary>
    public bool SharesKeysWith(ListedMember other) => Keys.Count + other.Keys.Count == 0 || Keys.Intersect(other.Keys).Any();
}
