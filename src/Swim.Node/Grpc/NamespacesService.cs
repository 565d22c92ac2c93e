using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Implements the <c>Namespaces</c> gRPC service, which sets and lists the limits of namespaces.</summary>
[BindServiceMethod(typeof(CountingBinder), nameof(CountingBinder.Bind))]
internal sealed class NamespacesService(IApiNode node) : Namespaces.NamespacesBase
{
    private readonly CoreCalls _core = new(node);

    public override async Task<NamespaceStatus> SetNamespace(SetNamespaceRequest request, ServerCallContext context)
    {
        var limits = new NamespaceLimits(RequestText.NamespaceOf(request.Name, context), request.MaxWorkflows, request.MaxQueued);
        if (request.MaxWorkflows < 0 || request.MaxQueued < 0) throw ApiErrors.Invalid("A limit must not be negative; 0 means none.");
        if (request.Rate.Length > 0)
        {
            var rate = Limit.OfRate("", request.Rate)
                ?? throw ApiErrors.Invalid("rate is a number in whole seconds, up to a day: write 100/min.");
            limits = limits with { Rate = rate.Max, PeriodMs = (long)rate.Period.TotalMilliseconds };
        }

        await _core.SendAsync<NamespacesShown>(new NamespacesCommand(limits), context).ConfigureAwait(false);
        return ToProto(limits, new NamespaceUse(0, 0));
    }

    public override async Task<ListNamespacesResponse> ListNamespaces(ListNamespacesRequest request, ServerCallContext context)
    {
        var reply = await _core.SendAsync<NamespacesShown>(new NamespacesCommand(null), context).ConfigureAwait(false);
        var response = new ListNamespacesResponse();
        foreach (var limits in reply.All.Where(entry => ApiCall.Of(context)?.Grants.Covers(entry.Name) != false))
        {
            var usage = await _core.SendAsync<NamespaceUse>(new AdmitCommand(limits.Name), context).ConfigureAwait(false);
            response.Namespaces.Add(ToProto(limits, usage));
        }

        return response;
    }

    private static NamespaceStatus ToProto(NamespaceLimits limits, NamespaceUse usage) => new()
    {
        Name = limits.Name,
        MaxWorkflows = (int)limits.Workflows,
        MaxQueued = (int)limits.Queued,
        Rate = limits.Rate == 0 ? "" : $"{limits.Rate}/{DurationText.Of(TimeSpan.FromMilliseconds(limits.PeriodMs))}",
        Workflows = usage.Workflows,
        Queued = usage.Queued,
    };
}
