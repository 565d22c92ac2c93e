using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Runs one election of the central scheduler (the centre). It asks each live member for its vote, and then has the core store and count
/// the votes.
/// </summary>
internal sealed class ElectionRound(NodeParts parts, CancellationToken cancel)
{
    private const int ConcurrentCallsMax = 100;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    // The whole round has a deadline, so that the caller gets a response before it gives up, however many members don't respond.
    private readonly DateTime _roundDeadline = DateTime.UtcNow + (2 * CallTimeout);

    /// <summary>
    /// Returns this node's vote: the member with the shortest round-trip time, or this node itself if it has measured none.
    /// </summary>
    public ElectResponse CastLocalVote()
    {
        var measured = parts.Members.Where(member => member is { IsLive: true, IsOnRing: true } && member.Id != parts.Self)
            .Select(member => (member.Id, RoundTrip: parts.Membership.RoundTripTo(member.Id)))
            .Where(static peer => peer.RoundTrip is not null);
        var nearest = measured.OrderBy(static peer => peer.RoundTrip).Select(static peer => peer.Id).FirstOrDefault(parts.Self);
        return new ElectResponse { Voters = { new Voter { NodeId = $"{parts.Self}", Name = parts.Name, CandidateId = $"{nearest}" } } };
    }

    public async Task<ElectResponse> RunAsync()
    {
        var members = parts.Members.Where(static member => member.IsLive).ToList();
        var response = new ElectResponse();
        foreach (var chunk in members.Chunk(ConcurrentCallsMax))
            response.Voters.Add(await Task.WhenAll(chunk.Select(RequestVoteAsync)).ConfigureAwait(false));
        var reply = await parts.State.SendAsync(new ElectCommand([.. BallotsOf(members, response.Voters)]), cancel).ConfigureAwait(false);
        if (reply is Refused refused) throw ApiErrors.Of(refused);
        if (reply is not VotesCounted counted) throw CoreCalls.NotAccepted(parts);
        var names = parts.Members.ToDictionary(static member => member.Id, static member => member.Meta.Name);
        foreach (var (candidate, votes) in counted.Counts)
            response.Candidates.Add(
                new Candidate { NodeId = $"{candidate}", Name = names.GetValueOrDefault(candidate, ""), Votes = votes });
        return response;
    }

    private static IEnumerable<Ballot> BallotsOf(IEnumerable<MemberRecord> members, IEnumerable<Voter> voters)
    {
        foreach (var (member, vote) in members.Zip(voters))
        {
            if (NodeId.TryParse(vote.CandidateId, out var candidate)) yield return new Ballot(member.Id, candidate);
        }
    }

    private async Task<Voter> RequestVoteAsync(MemberRecord member)
    {
        if (member.Id == parts.Self) return CastLocalVote().Voters[0];
        var noResponse = new Voter { NodeId = $"{member.Id}", Name = member.Meta.Name, Problem = "It does not answer." };
        var deadline = DateTime.UtcNow + CallTimeout;
        try
        {
            using var call = new Cluster.ClusterClient(parts.InvokerOf(member))
                .ElectAsync(new ElectRequest { Local = true }, null, deadline < _roundDeadline ? deadline : _roundDeadline, cancel);
            // Check the ID, because another node may have taken over the member's address.
            return (await call.ConfigureAwait(false)).Voters.FirstOrDefault(voter => voter.NodeId == noResponse.NodeId) ?? noResponse;
        }
        catch (RpcException)
        {
            return noResponse;
        }
    }
}
