using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Asks a node of any release for its member record, without joining its cluster. The request is the second round of a push-pull. Its only
/// record has no metadata, so the receiver ignores that record, and responds with its own.
/// </summary>
internal sealed class LevelProbe(NodeId caller, ulong clusterId)
{
    private readonly PushPullCodec _codec = new(clusterId, membersMax: 0);

    public byte[] Request => _codec.EncodeAnonymous(caller);

    /// <summary>Returns the metadata that the responder announces, or null if the response is invalid.</summary>
    public MemberMeta? Read(ReadOnlyMemory<byte> response)
    {
        var records = new List<RecordView>();
        return _codec.Decode(response, out _, records) is null && RecordCodec.TryDecodeMeta(records[0].Meta, out var meta) ? meta : null;
    }
}
