using System.Diagnostics;
using System.Text;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Implements <c>PropagateBaggage</c>. It carries the baggage of the caller's <see cref="Activity"/> to the handler, in a job header with
/// the W3C Baggage format.
/// </summary>
internal static class BaggageHeader
{
    public const string Name = "baggage";

    // Baggage may come from any web request, and must leave room for the application's own headers.
    private const int LengthMax = 1 << 10;

    public static void Write(EnqueuedJob job)
    {
        // Baggage belongs to one trace, and the runs of a schedule don't continue that trace.
        if (job.IsSchedule) job.Headers.Remove(Name);
        else if (Format(Activity.Current?.Baggage ?? []) is { Length: > 0 } text) job.Headers[Name] = text;
    }

    public static async Task RestoreAsync(TaskContext task, Func<Task> next)
    {
        var text = task.Headers.GetValueOrDefault(Name, "");
        // An attempt has an activity only if something listens to Swim's activity source. Without one, the baggage needs its own.
        using var ownActivity = text.Length > 0 && Activity.Current is null ? StartActivity(task) : null;
        foreach (var entry in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (entry.Split(';')[0].Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } key, var value])
                Activity.Current?.SetBaggage(Uri.UnescapeDataString(key), Uri.UnescapeDataString(value));
        }

        await next().ConfigureAwait(false);
    }

    private static Activity StartActivity(TaskContext task)
    {
        var activity = new Activity(task.HandlerName);
        if (task.TraceParent.Length > 0) activity.SetParentId(task.TraceParent);
        return activity.Start();
    }

    private static string Format(IEnumerable<KeyValuePair<string, string?>> baggage)
    {
        var text = new StringBuilder();
        foreach (var (key, value) in baggage.DistinctBy(static entry => entry.Key).Where(static entry => entry.Value is not null))
        {
            var entry = $"{(text.Length > 0 ? "," : "")}{Uri.EscapeDataString(key)}={Uri.EscapeDataString(value!)}";
            if (text.Length + entry.Length <= LengthMax) text.Append(entry);
        }

        return text.ToString();
    }
}
