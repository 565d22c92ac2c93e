using Microsoft.Extensions.Logging;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Logs the warnings that a node returns for a saved schedule, because most callers never look at the response. A warning about a cron
/// expression is logged only once.
/// </summary>
internal sealed class ScheduleWarnings
{
    // This exceeds the number of schedules that an application can declare, all of which it saves again every minute.
    private const int RememberedMax = 10 * DeclaredSchedules.CountMax;

    private readonly HashSet<(string Namespace, string Name, string Cron)> _logged = [];

    public void Log(ILogger log, string @namespace, Schedule saved)
    {
        if (saved.Warnings.Count == 0 || !IsNew(@namespace, saved)) return;
        foreach (var warning in saved.Warnings) ScheduleLog.DoubtfulCron(log, saved.Name, saved.Cron, warning);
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
