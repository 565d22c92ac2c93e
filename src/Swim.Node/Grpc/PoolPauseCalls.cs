using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>Serves the calls that pause, resume and list pools and handlers.</summary>
internal sealed class PoolPauseCalls(IApiNode node, ServerCallContext context)
{
    // The cluster's limit on pauses is shared by all namespaces, and one team must not be able to use it up.
    private const int TenantPausesMax = PoolPauseTable.ActiveMax / 5;

    private readonly CoreCalls _core = new(node);

    public Task<V1.PoolChangeResponse> PauseAsync(V1.PausePoolRequest request)
    {
        var change = ChangeOf(request.Namespace, request.Name);
        RequestText.Check("reason", request.Reason);
        return StoreAsync(change with { IsPaused = true, Reason = request.Reason });
    }

    public Task<V1.PoolChangeResponse> ResumeAsync(V1.ResumePoolRequest request) =>
        StoreAsync(ChangeOf(request.Namespace, request.Name) with { Rate = RateOf(request.Rate) });

    public async Task<V1.ListPausedPoolsResponse> ListAsync(V1.ListPausedPoolsRequest request)
    {
        var @namespace = RequestText.NamespaceOf(request.Namespace, context);
        var pauses = node is NodeParts parts && request.Local
            ? parts.State.PoolPauses.Where(pause => pause.Namespace == @namespace)
            : (await _core.SendAsync<PoolPausesShown>(new PoolPausesCommand(@namespace), context).ConfigureAwait(false)).Active;
        return new() { Pools = { pauses.OrderBy(static pause => pause.Name, StringComparer.Ordinal).Select(ToProto) } };
    }

    private static string RateOf(string text) => text.Length == 0 ? "" : Limit.OfRate("", text.ToLowerInvariant())?.Rate
        ?? throw ApiErrors.Invalid($"'{DocumentPath.Shorten(text)}' is not a rate limit. Write 1 to {Limit.CountMax} attempts, without "
            + "separators, per period of whole seconds up to a day, such as 100/min or 5/10s.");

    private static V1.PausedPool ToProto(PoolPause pause) => new()
    {
        Name = pause.Name,
        Paused = pause.IsPaused,
        Rate = pause.Rate,
        Reason = pause.Reason,
        ChangedBy = pause.By,
        ChangedUnixMs = pause.SinceUnixMs,
    };

    private static bool IsIn(string handler, string pool) => handler.StartsWith($"{pool}:", StringComparison.Ordinal);

    private PoolPause ChangeOf(string @namespace, string name)
    {
        var change = new PoolPause(RequestText.NamespaceOf(@namespace, context), name.Trim(), IsPaused: false, SinceUnixMs: node.NowMs);
        if (!WorkerTool.IsPool(change.Name) && !WorkerTool.Is(change.Name))
        {
            throw ApiErrors.Invalid($"'{DocumentPath.Shorten(name)}' is not the name of a pool or handler, such as 'mail' or 'mail:send'. "
                + $"Each part has {WorkerTool.NameRule}. Built-in tools can't be paused.");
        }

        return change with { By = ApiCall.Of(context)?.ActOn(change.Name).Name ?? "" };
    }

    private async Task<V1.PoolChangeResponse> StoreAsync(PoolPause change)
    {
        var scope = HandlerScope.Of(context);
        if (scope.IsLimited && change.IsActive) await CheckTenantLimitAsync(change).ConfigureAwait(false);
        var previousState = await _core.SendAsync<PoolPausesShown>(new PoolPausesCommand(change.Namespace, change),
            context).ConfigureAwait(false);
        var previous = previousState.Active.FirstOrDefault(pause => pause.Name == change.Name);
        var nameWarning = change.IsActive || previous is null ? await CheckNameAsync(change.Name, scope).ConfigureAwait(false) : null;
        return new V1.PoolChangeResponse
        {
            Changed = (previous?.IsPaused ?? false, previous?.Rate ?? "") != (change.IsPaused, change.Rate),
            Warnings = { WarningsOf(change, previousState, nameWarning) },
        };
    }

    private async Task CheckTenantLimitAsync(PoolPause change)
    {
        var current = await _core.SendAsync<PoolPausesShown>(new PoolPausesCommand(change.Namespace), context).ConfigureAwait(false);
        if (current.Active.Count(pause => pause.Name != change.Name) < TenantPausesMax) return;
        throw ApiErrors.Of(StatusCode.FailedPrecondition, "TOO_MANY_PAUSES",
            $"The operator of a namespace can pause or throttle {TenantPausesMax} names at a time. "
            + "Resume some, or pause a whole pool instead of its handlers.", false);
    }

    // An unknown name is not an error, because a pool's workers may all be down during an incident.
    private async Task<string?> CheckNameAsync(string name, HandlerScope scope)
    {
        try
        {
            if (scope.IsLimited) scope = await HandlerUsage.ScopeOfAsync(node, context).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            // The change is already stored, so the call must not fail.
            return null;
        }

        var groups = scope.Filter(node.Pools.GroupsOn(static _ => true));
        var served = groups.SelectMany(static group => group.Tools.Prepend(group.Pool)).ToHashSet();
        var workers = scope.IsLimited ? "connected worker that you can see" : "connected worker";
        return served.Contains(name) ? null : $"No {workers} serves '{name}'. Names are case-sensitive.{NearestName.Suggest(name, served)}";
    }

    private static IEnumerable<string> WarningsOf(PoolPause change, PoolPausesShown previousState, string? nameWarning)
    {
        if (nameWarning is not null) yield return nameWarning;
        if (previousState.Acked < AckLevel.K)
            yield return "Only one node has stored the change. The others apply it when they are reachable.";
        if (change.IsPaused) yield break;
        foreach (var other in previousState.Active.Where(pause => IsIn(pause.Name, change.Name) || IsIn(change.Name, pause.Name)))
            yield return $"'{other.Name}' is still {(other.IsPaused ? "paused" : $"limited to {other.Rate}")}. Resume it separately.";
    }
}
