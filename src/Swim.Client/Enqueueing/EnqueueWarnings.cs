using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Logs warnings about calls that may not do what their author expects. Each kind of warning is logged once per handler.
/// </summary>
internal sealed partial class EnqueueWarnings(ILogger log)
{
    // Bounds the memory and the log, because the names of handlers can be generated at run time.
    private const int SubjectsMax = 256;

    private readonly ConcurrentDictionary<(string Kind, string Subject), bool> _logged = new();
    private int _count;

    public void ReportsMayRepeat(string name, string schedule)
    {
        if (IsFirst(nameof(ReportsMayRepeat), name)) LogReportsMayRepeat(log, name, schedule);
    }

    /// <summary>A failure handler set or triggered a schedule, which can cause an endless loop of reports. Enqueue a job instead.</summary>
    [LoggerMessage(2099, LogLevel.Warning,
        "{Name} set or ran the schedule '{Schedule}' while handling a failure report. Failed runs of a schedule are reported too, "
        + "which can cause an endless loop. Enqueue a job instead")]
    private static partial void LogReportsMayRepeat(ILogger log, string name, string schedule);

    private bool IsFirst(string kind, string subject) =>
        _count < SubjectsMax && !_logged.ContainsKey((kind, subject)) && _logged.TryAdd((kind, subject), true)
        && Interlocked.Increment(ref _count) <= SubjectsMax;
}
