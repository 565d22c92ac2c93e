using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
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
    private const int AskedAtOnce = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    // The whole round has a deadline, so that the caller gets a response before it gives up, however many members don't respond.
    private readonly DateTime _end = DateTime.UtcNow + (2 * Patience);

    /// <summary>
    /// Returns this node's vote: the member with the shortest round-trip time, or this node itself if it has measured none.
    /// </summary>
    public ElectResponse OwnVote()
    {
        var measured = parts.Members.Where(member => member is { IsLive: true, IsOnRing: true } && member.Id != parts.Self)
            .Select(member => (member.Id, Took: parts.Membership.RoundTripTo(member.Id)))
            .Where(static one => one.Took is not null);
        var nearest = measured.OrderBy(static one => one.Took).Select(static one => one.Id).FirstOrDefault(parts.Self);
        return new ElectResponse { Voters = { new Voter { NodeId = $"{parts.Self}", Name = parts.Name, CandidateId = $"{nearest}" } } };
    }

    public async Task<ElectResponse> HoldAsync()
    {
        var members = parts.Members.Where(static member => member.IsLive).ToList();
        var response = new ElectResponse();
        foreach (var some in members.Chunk(AskedAtOnce)) response.Voters.Add(await Task.WhenAll(some.Select(AskAsync)).ConfigureAwait(false));
        var reply = await parts.State.AskAsync(new ElectCommand([.. BallotsOf(members, response.Voters)]), cancel).ConfigureAwait(false);
        if (reply is Refused refused) throw ApiErrors.Of(refused);
        if (reply is not VotesCounted counted) throw CoreCalls.Unanswered(parts);
        var names = parts.Members.ToDictionary(static member => member.Id, static member => member.Meta.Name);
        foreach (var (candidate, votes) in counted.Counts)
            response.Candidates.Add(new Candidate { NodeId = $"{candidate}", Name = names.GetValueOrDefault(candidate, ""), Votes = votes });
        return response;
    }

    private static IEnumerable<Ballot> BallotsOf(IEnumerable<MemberRecord> members, IEnumerable<Voter> answers)
    {
        foreach (var (member, answer) in members.Zip(answers))
        {
            if (NodeId.TryParse(answer.CandidateId, out var candidate)) yield return new Ballot(member.Id, candidate);
        }
    }

    private async Task<Voter> AskAsync(MemberRecord member)
    {
        if (member.Id == parts.Self) return OwnVote().Voters[0];
        var silent = new Voter { NodeId = $"{member.Id}", Name = member.Meta.Name, Problem = "It does not answer." };
        if (member.Meta.Level < LanguageLevel.OfCentre) return new Voter(silent) { Problem = "Its version is older than 0.4." };
        var deadline = DateTime.UtcNow + Patience;
        try
        {
            using var call = new Cluster.ClusterClient(parts.InvokerOf(member))
                .ElectAsync(new ElectRequest { Local = true }, null, deadline < _end ? deadline : _end, cancel);
            // Check the ID, because another node may have taken over the member's address.
            return (await call.ConfigureAwait(false)).Voters.FirstOrDefault(voter => voter.NodeId == silent.NodeId) ?? silent;
        }
        catch (RpcException)
        {
            return silent;
        }
    }
}
