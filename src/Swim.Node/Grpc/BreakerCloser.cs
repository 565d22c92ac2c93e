using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves <c>CloseBreaker</c>. Each node has its own circuit breakers in memory, so the call is forwarded to every member.
/// </summary>
internal sealed class BreakerCloser(NodeParts parts, ServerCallContext context)
{
    private const string NoResponse = "It did not respond. Try again.";
    private const string Down = "It is down or unreachable. If it restarts, its circuit breakers are closed.";

    public async Task<CloseBreakerResponse> CloseAsync(CloseBreakerRequest request)
    {
        var local = Authorize(request);
        var here = CloseHereAsync(local);
        var others = request.Local ? [] : await CloseOnOthersAsync(local).ConfigureAwait(false);
        MemberBreaker[] members = [await here.ConfigureAwait(false), .. others];
        var missed = members.Where(static member => member.Problem.Length > 0).ToList();
        var response = new CloseBreakerResponse
        {
            Members = { members },
            Complete = missed.Count == 0,
            Warnings = { missed.Select(static member => $"The circuit breaker may still be open on {member.Name}. {member.Problem}") },
        };
        if (!members.Any(static member => member.Found))
        {
            response.Warnings.Add($"No node that responded has a circuit breaker '{local.Category}' in namespace {local.Namespace}. "
                + "Names are case-sensitive.");
        }

        return response;
    }

    // Returns the request that each member receives.
    private CloseBreakerRequest Authorize(CloseBreakerRequest request)
    {
        var call = ApiCall.Of(context);
        call?.RequireUserUnless(request.Local);

        // A node that forwards this call has already checked the user's access to the namespace.
        var @namespace = call?.Peer is null ? RequestText.NamespaceOf(request.Namespace, context) : request.Namespace;
        RequestText.Check("category", request.Category);
        if (request.Category.Length == 0) throw ApiErrors.Invalid("category is empty. 'swim breaker list' shows the categories in use.");
        call?.ActOn(request.Category);
        return new CloseBreakerRequest { Namespace = @namespace, Category = request.Category, Local = true };
    }

    private async Task<MemberBreaker> CloseHereAsync(CloseBreakerRequest request)
    {
        var result = new MemberBreaker { NodeId = $"{parts.Self}", Name = parts.Name };
        try
        {
            var previous = await parts.State.CloseBreakersAsync(request.Namespace, request.Category)
                .WaitAsync(MemberFanOut.CallTimeout, context.CancellationToken).ConfigureAwait(false);
            if (previous is null) throw CoreCalls.NotAccepted(parts);
            result.Found = previous.Count > 0;
            result.Closed = previous.Exists(static breaker => breaker.State != BreakerState.Closed);
            result.Released = previous.Sum(static breaker => breaker.Waiting);
        }
        catch (TimeoutException)
        {
            result.Problem = NoResponse;
        }

        return result;
    }

    private Task<MemberBreaker[]> CloseOnOthersAsync(CloseBreakerRequest request) => MemberFanOut.AskOthersAsync<MemberBreaker>(
        parts, async (cluster, options) => (await cluster.CloseBreakerAsync(request, options).ConfigureAwait(false)).Members,
        static result => result.NodeId, Missed, context.CancellationToken);

    private static MemberBreaker Missed(MemberRecord member, MemberMiss miss) =>
        new() { NodeId = $"{member.Id}", Name = member.Meta.Name, Problem = miss == MemberMiss.Down ? Down : NoResponse };
}
