using System.Buffers.Binary;
using Google.Protobuf;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Produces the events for one client that watches one workflow: a snapshot first, and then deltas. Each event has a resume token, a hash
/// of the state that the client then knows, so the client can continue at any node. The feed never goes backward: it ignores a lagging
/// owner's view until that owner has caught up.
/// </summary>
internal sealed class WatchFeed
{
    private readonly ViewHasher _hasher = new();
    private Workflow? _told;

    /// <summary>Starts a new feed, or resumes from a token. Throws INVALID_ARGUMENT if the token is malformed.</summary>
    public WatchFeed(ByteString token)
    {
        if (token.Length is not (0 or sizeof(ulong))) throw ApiErrors.Invalid("resume_token is not valid. Leave it empty to start with a snapshot.");
        if (token.Length > 0) Known = BinaryPrimitives.ReadUInt64BigEndian(token.Span);
    }

    /// <summary>The <see cref="ViewFingerprint.Fingerprint"/> of the state that the client knows, or 0 if it knows nothing yet.</summary>
    public ulong Known { get; private set; }

    /// <summary>The view that was last sent, or null if this node has sent none.</summary>
    public WorkflowView? Seen { get; private set; }

    /// <summary>True once the client knows that the workflow has finished.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>True if the last view was older than the state that the client already knows.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>Returns the event for <paramref name="view"/>, or null if the view has nothing new.</summary>
    public WatchWorkflowResponse? Next(WorkflowView view)
    {
        var hash = _hasher.Of(view);
        var shown = ProtoMapping.ToProto(view, Seen, _told);
        IsBehind = _told is not null && _told.Tasks.Zip(shown.Tasks).Any(static pair => IsOlder(pair.Second, pair.First));
        if (IsBehind) return null;
        HasEnded = view.State.IsTerminal();
        if (hash == Known) return null;
        var news = EventOf(shown);
        news.ResumeToken = TokenOf(hash);
        (Seen, _told, Known) = (view, shown, hash);
        return news;
    }

    private WatchWorkflowResponse EventOf(Workflow shown)
    {
        if (_told is null || _told.CreatedUnixMs != shown.CreatedUnixMs) return new WatchWorkflowResponse { Snapshot = shown };
        var delta = new WorkflowDelta
        {
            State = shown.State,
            OutputJson = shown.OutputJson,
            OutputError = shown.OutputError,
            Rollback = shown.Rollback,
            FinishedUnixMs = shown.FinishedUnixMs,
            Durable = shown.Durable,
            SupersededBy = shown.SupersededBy,
            Merges = shown.Merges,
            Paused = shown.Paused,
            Activity = shown.Activity,
            DueUnixMs = shown.DueUnixMs,
        };
        delta.Tasks.AddRange(shown.Tasks.Zip(_told.Tasks).Where(static pair => !pair.First.Equals(pair.Second)).Select(static pair => pair.First));
        return new WatchWorkflowResponse { Delta = delta };
    }

    // Tasks are compared by generation first. Within a generation, success ranks above failure and cancellation, which rank equally.
    // Unfinished states rank lowest, by attempt and then by state. A skipped task isn't compared, because that state is derived from other
    // tasks and can be reverted with them.
    private static bool IsOlder(V1.Task one, V1.Task other) => one.Generation != other.Generation
        ? one.Generation < other.Generation
        : !IsSkipped(one) && !IsSkipped(other) && Progress(one).CompareTo(Progress(other)) < 0;

    private static bool IsSkipped(V1.Task task) => task.State == V1.TaskState.Skipped;

    private static (int Rank, int Attempt, int Step) Progress(V1.Task task) => task.State switch
    {
        V1.TaskState.Succeeded => (2, 0, 0),
        V1.TaskState.Failed or V1.TaskState.Cancelled => (1, 0, 0),
        _ => (0, task.Attempt, (int)task.State),
    };

    private static ByteString TokenOf(ulong hash)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, hash);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }
}
