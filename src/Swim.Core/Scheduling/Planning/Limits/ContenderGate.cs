using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Selects the few tasks of a backlog that may contend for a combination of limits that includes a rate limit. Such a task gives its
/// permits back when it has to wait. Without this gate, a whole backlog would take and return a shared concurrency permit, one task after
/// another, and the tasks of other tenants would have to wait for that.
/// </summary>
/// <remarks>
/// The gate mirrors each concurrency limit of a task on this planner, separately for each combination of rate limits. A task takes a place
/// in each of those lines, in the order of its limits, and keeps its places until its attempt has finished. A place isn't a permit: it
/// holds up only tasks that have the same rate limits, and would have to wait anyway.
/// </remarks>
internal sealed class ContenderGate(TimeSpan aging)
{
    // A task's last line admits this many more tasks than its limit does, so that the limit's owner always has a queue to serve.
    // It must be small, because every contender may take and return a permit before another tenant's task gets one.
    private const int Margin = 4;

    private readonly KeyedSemaphore<Place, Line> _lines = new(aging);

    /// <summary>Returns true if the task may request permits. Otherwise, <see cref="TakeAdmitted"/> returns it for another try.</summary>
    public bool TryPass(PermitRequest request)
    {
        if (!request.GivesWay) return true;
        var (limits, places) = (request.Options.Limits, request.Places ??= []);
        if (places is [.., var last] && !_lines.IsAdmitted(last)) return false;

        // A task without a concurrency limit has one line, for its first rate limit.
        var lineCount = Math.Max(1, limits.Count(static limit => !limit.IsRate));
        if (places.Count == lineCount) return true;
        var limit = limits[places.Count];
        var max = limit.Max + (places.Count == lineCount - 1 ? Margin : 0);
        var line = new Line(request.KeyOf(limit), max, HashOfRates(limits), SlotClass.Of(request.Options), request.FairnessClass);
        places.Add(new Place(request));
        _lines.Enter(places[^1], line, max, request.Precedence);
        return false;
    }

    public PermitRequest? TakeAdmitted() => _lines.TakeAdmitted()?.Request;

    /// <summary>Frees the place of a started task that has only rate limits, because those don't count running attempts.</summary>
    public void OnStarted(PermitRequest request)
    {
        if (request.Places is [.., var last] && (request.Options.Limits[0].IsRate || !_lines.IsAdmitted(last))) Leave(request);
    }

    public void Leave(PermitRequest request)
    {
        request.Places?.ForEach(_lines.Leave);
        request.Places = null;
    }

    /// <summary>Returns the tasks whose places this task is waiting for, or null if it isn't waiting here.</summary>
    public IEnumerable<PermitRequest>? BlockersOf(PermitRequest request) =>
        request.Places is [.., var last] ? _lines.BlockersOf(last)?.Select(static place => place.Request) : null;

    /// <summary>Returns true unless an older task in one of this task's lines has had to give way too.</summary>
    public bool IsOldestToGiveWay(PermitRequest request) => !request.Places!.SelectMany(_lines.AdmittedWith).Any(place =>
        place.Request is { HasStarted: false, HasGivenWay: true } other
        && (other.Precedence.SinceMs, other.Attempt).CompareTo((request.Precedence.SinceMs, request.Attempt)) < 0);

    public void Age(long nowMs) => _lines.Age(nowMs);

    private static ulong HashOfRates(IReadOnlyList<Limit> limits) => limits.Where(static limit => limit.IsRate)
        .Aggregate(0UL, static (hash, rate) => StableHash.Of(rate.Key, StableHash.Of(hash, (ulong)rate.Period.Ticks)));

    /// <summary>A task's place, or its request for one, in one line.</summary>
    internal sealed class Place(PermitRequest request)
    {
        public PermitRequest Request => request;
    }

    private readonly record struct Line(LimitKey Limit, int Max, ulong Rates, SlotClass Slots, ulong FairnessClass);
}
