using Microsoft.Extensions.Logging;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Logs that a saved schedule has no future occurrence, because most callers never look at the response. Each expression is logged once.
/// </summary>
internal sealed class ScheduleWarnings
{
    // This exceeds the number of schedules that an application can declare, all of which it saves again every minute.
    private const int RememberedMax = 10 * DeclaredSchedules.CountMax;

    private readonly HashSet<(string Namespace, string Name, string Cron)> _logged = [];

    public void Log(ILogger log, string @namespace, Schedule saved)
    {
        // An expression that is meant never to occur has no warning.
        if (saved is { NextTicks.Count: 0, Paused: false, Warnings.Count: > 0 } && IsNew(@namespace, saved))
            ScheduleLog.NoOccurrence(log, saved.Name, saved.Cron);
    }

    private bool IsNew(string @namespace, Schedule saved)
    {
        lock (_logged)
        {
            if (_logged.Count >= RememberedMax) _logged.Clear();
            return _logged.Add((@namespace, saved.Name, saved.Cron));
        }
    }
}
