using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Swim.Client;

/// <summary>Logs when one server starts to fail and when it recovers, instead of every failed call. It is thread-safe.</summary>
internal sealed class OutageLog(ServerAddress server, ILogger log, TimeProvider clock)
{
    // An overloaded or partitioned server alternates between failing and responding, so the changes need a rate limit too.
    private const int WarningsPerWindow = 3;
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private volatile Health _reported;
    private long _windowStart;
    private int _warnings;
    private long _failures;

    private enum Health
    {
        Responding,
        Rejecting,
        Unreachable,
    }

    public void OnFailure(string code, Status status)
    {
        var health = code is CallFailure.Unreachable or CallFailure.Timeout or "TLS_FAILED" ? Health.Unreachable : Health.Rejecting;
        var reason = ReasonOf(status);
        if (RecordFailure(health)) ClientLog.ServerFailed(log, server, code, reason);
        else ClientLog.ServerFailedAgain(log, server, code, reason);
    }

    public void OnResponse()
    {
        if (_reported == Health.Responding) return;
        long failures;
        lock (_lock)
        {
            if (_reported == Health.Responding) return;
            _reported = Health.Responding;
            (failures, _failures) = (_failures, 0);
        }

        ClientLog.ServerRecovered(log, server, failures);
    }

    private static string ReasonOf(Status status) => status switch
    {
        { StatusCode: StatusCode.DeadlineExceeded, Detail: "" } => "The server did not respond before the timeout.",
        { StatusCode: StatusCode.Cancelled } => "The connection was closed, or could not be opened in time.",
        _ => status.DebugException?.GetBaseException().Message ?? status.Detail,
    };

    // Returns true if the failure should be logged as a warning. Rejections get only the first warning of a window, so that they can't use
    // up the warnings that an outage needs.
    private bool RecordFailure(Health health)
    {
        lock (_lock)
        {
            _failures++;
            if (health <= _reported) return false;
            if (_warnings == 0 || clock.GetElapsedTime(_windowStart) >= Window) (_windowStart, _warnings) = (clock.GetTimestamp(), 0);
            if (_warnings >= (health == Health.Unreachable ? WarningsPerWindow : 1)) return false;
            _warnings++;
            _reported = health;
            return true;
        }
    }
}
