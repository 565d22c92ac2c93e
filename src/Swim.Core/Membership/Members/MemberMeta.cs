using System.Text;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The metadata that a member announces about itself, such as its addresses and capacity. It belongs to one version of the member's record,
/// which is identified by an epoch (a startup counter) and an incarnation (a counter within the epoch). The member raises its incarnation
/// to change it.
/// </summary>
/// <param name="Name">The display name. It must not be empty, and needn't be unique.</param>
/// <param name="Host">The host name or address at which other members reach it. It must not be empty.</param>
/// <param name="GrpcPort">The TCP port for gRPC calls from peers and clients.</param>
/// <param name="HttpPort">The TCP port for HTTP, or 0 for none.</param>
/// <param name="UdpPort">The UDP port of the membership protocol.</param>
/// <param name="Zone">The failure domain. Replicas are spread over zones. It may be empty.</param>
/// <param name="Slots">The number of tasks that the member can run at once. It may be 0.</param>
internal sealed record MemberMeta(string Name, string Host, int GrpcPort, int HttpPort, int UdpPort, string Zone, int Slots)
{
    /// <summary>The maximum length of a string, in UTF-8 bytes.</summary>
    public const int StringBytesMax = 255;

    /// <summary>The maximum encoded size in bytes. Two records of this size fit in one packet.</summary>
    public const int BytesMax = 512;

    /// <summary>The maximum number of slots that a member may announce.</summary>
    public const int SlotsMax = 1_000_000;

    /// <summary>
    /// Gets what the member can run beyond what every node can, as words separated by single spaces. It may be empty. A reader keeps words
    /// that it doesn't know.
    /// </summary>
    public string Capabilities { get; init; } = "";

    /// <summary>Gets a value indicating whether the member takes no new tasks. It still stores state and serves requests.</summary>
    public bool IsDraining { get; init; }

    /// <summary>
    /// Gets a value indicating whether the member is handing off its state in order to leave permanently. It then owns no buckets, and is
    /// draining too.
    /// </summary>
    public bool IsLeaving { get; init; }

    /// <summary>
    /// Gets the epoch in which the member's current state began, or 0 if it has never had to start over with empty state. See
    /// <see cref="MembershipCore.OnRemovals"/>.
    /// </summary>
    public ulong StateSince { get; init; }

    /// <summary>Gets the tags that the operator has set, in the form of <see cref="MemberTags.Ordered"/>. It may be empty.</summary>
    public string Tags { get; init; } = "";

    /// <summary>
    /// Gets the member's share of the state relative to other members, from 1 to <see cref="RingMember.WeightMax"/>. All nodes use it to
    /// build the ring.
    /// </summary>
    public int Weight { get; init; } = 1;

    /// <summary>Gets the packet versions that the member supports.</summary>
    public PacketVersions Versions { get; init; } = PacketVersions.Unsaid;

    /// <summary>
    /// Gets the highest language level that the member supports. It is 0 for the first release, which doesn't announce a level.
    /// </summary>
    public int Level { get; init; }

    /// <summary>
    /// Gets the percentage of all buckets that the member asks to plan as the central scheduler (<see cref="Centre"/>), or 0 if it doesn't.
    /// </summary>
    public int CentreShare { get; init; }

    /// <summary>
    /// Gets a value indicating whether the member's disk is lost when its process ends. Such a member leaves when it shuts down, and is
    /// removed once it is dead and its platform no longer lists it.
    /// </summary>
    public bool IsEphemeral { get; init; }

    /// <summary>True if the cluster's language level must not rise automatically while this node is a member.</summary>
    internal bool HoldsLevel { get; init; }

    /// <summary>The member's broken gRPC links.</summary>
    internal LinkReport Links { get; init; } = LinkReport.None;

    /// <summary>True from the member's start until it has settled. Meanwhile, the members that have settled own its limits.</summary>
    internal bool IsStarting { get; init; }

    /// <summary>
    /// Which of the member's last eight processes shut down gracefully, with the previous one in the lowest bit. It tells the nodes that
    /// were down at the time.
    /// </summary>
    internal byte GracefulStops { get; init; }

    /// <summary>Additional fields from a member that runs a later release.</summary>
    internal UnknownFields Unknown { get; init; }

    /// <summary>
    /// Gets the largest encoded size that this metadata can reach while the node runs, allowing for changes to <c>IsDraining</c>,
    /// <c>IsLeaving</c> and <c>StateSince</c>.
    /// </summary>
    public int BytesAtMost => RecordCodec.EncodeMeta(this with { IsDraining = true, IsLeaving = true, StateSince = ulong.MaxValue }).Length;

    /// <summary>Returns this metadata with <see cref="IsStarting"/> set, if the member's level has that field and there is room.</summary>
    internal MemberMeta AsStarting() => IfAllowed(this with { IsStarting = true });

    /// <summary>Returns this metadata with <see cref="GracefulStops"/>, if the member's level has that field and there is room.</summary>
    internal MemberMeta WithStops(ulong epoch, IEnumerable<ulong> stoppedEpochs) =>
        IfAllowed(this with { GracefulStops = (byte)stoppedEpochs.Distinct().Sum(stopped => StopBit(epoch, stopped)) });

    /// <summary>Returns true if this metadata of <paramref name="epoch"/> says that the earlier epoch ended gracefully.</summary>
    internal bool ReportsStop(ulong epoch, ulong earlier) => (GracefulStops & StopBit(epoch, earlier)) != 0;

    private static int StopBit(ulong epoch, ulong earlier) =>
        earlier < epoch && epoch - earlier <= KnownMembers.StoppedEpochsMax ? 1 << (int)(epoch - earlier - 1) : 0;

    private MemberMeta IfAllowed(MemberMeta meta) => Level >= ClusterVersion.V7 && meta.BytesAtMost <= BytesMax ? meta : this;

    /// <summary>Returns this metadata with as much of the report as fits in <see cref="BytesMax"/>.</summary>
    internal MemberMeta WithLinks(LinkReport report)
    {
        var meta = this with { Links = report };
        if (meta.BytesAtMost <= BytesMax) return meta;
        return report.Broken.Count == 0
            ? this
            : WithLinks(report with { Broken = [.. report.Broken.SkipLast(1)], IsTruncated = true });
    }

    /// <summary>Gets the host and gRPC port as one address. An IPv6 address is enclosed in brackets.</summary>
    public string GrpcAddress => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{GrpcPort}" : $"{Host}:{GrpcPort}";

    /// <summary>Returns a message for each error. The sequence is empty if the metadata may be announced.</summary>
    public IEnumerable<string> Validate()
    {
        foreach (var (name, text, mayBeEmpty) in Strings())
        {
            if (text.Length == 0 && !mayBeEmpty) yield return $"{name} must not be empty.";
            if (Encoding.UTF8.GetByteCount(text) > StringBytesMax) yield return $"{name} must not exceed {StringBytesMax} bytes.";
            if (text.Any(char.IsControl)) yield return $"{name} must not contain control characters.";
        }

        if (GrpcPort is < 1 or > 65535) yield return $"{nameof(GrpcPort)} ({GrpcPort}) must be 1 to 65535.";
        if (HttpPort is < 0 or > 65535) yield return $"{nameof(HttpPort)} ({HttpPort}) must be 0 to 65535.";
        if (UdpPort is < 1 or > 65535) yield return $"{nameof(UdpPort)} ({UdpPort}) must be 1 to 65535.";
        if (Slots is < 0 or > SlotsMax) yield return $"{nameof(Slots)} ({Slots}) must be 0 to {SlotsMax}.";
        if (Weight is < 1 or > RingMember.WeightMax) yield return $"{nameof(Weight)} ({Weight}) must be 1 to {RingMember.WeightMax}.";
        if (!Versions.IsRange) yield return $"{nameof(Versions)} ({Versions}) must ascend from {PacketVersions.First} or more.";
        if (Level < 0) yield return $"{nameof(Level)} ({Level}) must not be negative.";
        if (CentreShare is < 0 or > Centre.ShareOfAll)
            yield return $"{nameof(CentreShare)} ({CentreShare}) must be 0 to {Centre.ShareOfAll}.";
        if (MemberTags.FaultIn(Tags) is { } error) yield return $"{nameof(Tags)} {error}";
        else if (MemberTags.Ordered(Tags) != Tags) yield return $"{nameof(Tags)} must ascend by key, without blanks between them.";
        if (RecordCodec.EncodeMeta(this).Length > BytesMax) yield return $"All of it together must not exceed {BytesMax} bytes.";
    }

    /// <summary>Returns true if the member announces <paramref name="capability"/>.</summary>
    public bool Has(string capability) => CapabilityList().Contains(capability, StringComparer.Ordinal);

    /// <summary>Returns the words of <see cref="Capabilities"/>.</summary>
    public string[] CapabilityList() => Capabilities.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns true if both have the same host, UDP port and gRPC port.</summary>
    public bool HasAddressOf(MemberMeta other) => Host == other.Host && UdpPort == other.UdpPort && GrpcPort == other.GrpcPort;

    /// <summary>Compares by an arbitrary total order, so that all nodes make the same choice between conflicting records.</summary>
    internal static int Compare(MemberMeta left, MemberMeta right) =>
        RecordCodec.EncodeMeta(left).AsSpan().SequenceCompareTo(RecordCodec.EncodeMeta(right));

    private IEnumerable<(string Name, string Text, bool MayBeEmpty)> Strings() =>
        [(nameof(Name), Name, false), (nameof(Host), Host, false), (nameof(Zone), Zone, true), (nameof(Capabilities), Capabilities, true)];
}

/// <summary>
/// The raw bytes of the metadata fields that this release doesn't know. They are forwarded unchanged, because nodes of different releases
/// would otherwise never have equal member tables.
/// </summary>
/// <param name="Count">The number of fields.</param>
/// <param name="Base64">The encoded fields. They are stored as a string to get value equality.</param>
internal readonly record struct UnknownFields(int Count, string Base64);
