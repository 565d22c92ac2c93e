using System.Globalization;
using Swim.Client.Handlers;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>Carries the caller's culture and UI culture to the handler.</summary>
/// <param name="find">Returns the culture with a name, or throws <see cref="CultureNotFoundException"/>.</param>
internal sealed class CultureHeaders(Func<string, CultureInfo> find)
{
    private const string Culture = "swim-culture";
    private const string UICulture = "swim-ui-culture";

    private int _hasWarned;

    public static void Write(EnqueuedJob job)
    {
        var culture = CultureInfo.CurrentCulture.Name;
        var uiCulture = CultureInfo.CurrentUICulture.Name;
        // A process without culture data has only the invariant culture, and must pass on the one that it has inherited.
        if (culture.Length == 0 && uiCulture.Length == 0) return;
        job.Headers[Culture] = culture;
        job.Headers[UICulture] = uiCulture;
    }

    public Task RestoreAsync(TaskContext task, Func<Task> next)
    {
        if (Read(task, Culture) is { } culture) CultureInfo.CurrentCulture = culture;
        if (Read(task, UICulture) is { } uiCulture) CultureInfo.CurrentUICulture = uiCulture;
        return next();
    }

    private CultureInfo? Read(TaskContext task, string header)
    {
        if (!task.Headers.TryGetValue(header, out var name)) return null;
        try
        {
            return find(name);
        }
        catch (CultureNotFoundException)
        {
            if (Interlocked.Exchange(ref _hasWarned, 1) == 1) return null;
            WorkerLog.Doubtful(
                task.Logger, $"{task.HandlerName} was enqueued under the culture '{name}', which this process does not have. Such jobs run "
                + "under the process's own culture. Install ICU, and turn InvariantGlobalization off.");
            return null;
        }
    }
}
