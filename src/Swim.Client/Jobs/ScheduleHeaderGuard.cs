using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.Client.Syntax;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Replaces a schedule, unless that would add, change or remove a header that the call doesn't name. Such a header comes from the caller's
/// context, so the runs would combine one tenant's arguments with another tenant's headers.
/// </summary>
internal static class ScheduleHeaderGuard
{
    private const string Remedy = "Pass each such header in ScheduleOptions.Headers, with the value that the runs must have, or null to "
        + "remove it. If OnEnqueue sets a header that differs on every call, skip that header when job.IsSchedule is true.";

    /// <exception cref="SwimException">A header that isn't in <paramref name="namedHeaders"/> differs from the stored one.</exception>
    public static async Task<Schedule> ReplaceAsync(
        SwimClient client, CreateScheduleRequest request, IEnumerable<string> namedHeaders, CancellationToken cancel)
    {
        request = new(request) { Replace = true };
        var preview = await client.CreateScheduleAsync(new(request) { DryRun = true }, cancel).ConfigureAwait(false);
        if (UnnamedChanges(preview, namedHeaders) is { } headers)
        {
            throw CreateError(
                $"The schedule '{request.Name}' wasn't changed, because it is stored with other values for headers that this call doesn't "
                + $"name: {headers}. Its runs could get another tenant or user. To change only the time, call SetScheduleCronAsync.");
        }

        // The check and the replacement are separate calls, and a node before version 0.8 reports changed headers only afterward. The old
        // values can't be restored, because no node reveals them.
        var saved = await client.CreateScheduleAsync(request, cancel).ConfigureAwait(false);
        if (UnnamedChanges(saved, namedHeaders) is not { } replaced) return saved;
        throw CreateError(
            $"Replacing the schedule '{request.Name}' changed headers that this call doesn't name: {replaced}. Its runs could get another "
            + $"tenant or user. {await PauseAsync(client, request).ConfigureAwait(false)}");
    }

    private static string? UnnamedChanges(Schedule schedule, IEnumerable<string> namedHeaders) =>
        schedule.ChangedHeaders.Except(namedHeaders).Where(static name => !MayFollowCaller(name)).ToList() is [_, ..] names
            ? $"'{string.Join("', '", names)}'"
            : null;

    // These describe the handler's code, the caller's formats or a trace. None of them says whose work it is.
    private static bool MayFollowCaller(string header) =>
        header is SensitivePaths.Header or ReportHeaders.Limit or "traceparent" or "tracestate" || CultureHeaders.Includes(header);

    // The caller can't cancel this, because the schedule has already changed.
    private static async Task<string> PauseAsync(SwimClient client, CreateScheduleRequest request)
    {
        try
        {
            await client.PauseScheduleAsync(new() { Namespace = request.Namespace, Name = request.Name }).ConfigureAwait(false);
            return "The schedule is now paused. Set it again, and then resume it.";
        }
        catch (SwimException failure)
        {
            return $"Set it again now, because it couldn't be paused ({failure.Code}).";
        }
    }

    private static SwimException CreateError(string problem) =>
        new(StatusCode.FailedPrecondition, SwimErrorCodes.ScheduleHeadersDiffer, $"{problem} {Remedy}", retryable: false);
}
