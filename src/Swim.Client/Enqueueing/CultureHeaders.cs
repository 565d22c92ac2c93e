using System.Collections.Concurrent;
using System.Globalization;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Implements <c>PropagateCulture</c>. It writes the caller's culture and UI culture, including customized formats, into a job's headers,
/// and restores them before the handler runs.
/// </summary>
internal sealed class CultureHeaders
{
    private const string Culture = "swim-culture";
    private const string UICulture = "swim-ui-culture";
    private const string Formats = "swim-culture-formats";
    private const string UIFormats = "swim-ui-culture-formats";

    // The value that the `UIFormats` header has if it would otherwise repeat the `Formats` header.
    private const string SameFormats = "=";

    // Limits the cultures that aren't predefined. The runtime caches every culture forever, and names can come from web requests.
    private const int CustomNamesMax = 256;

    private readonly ConcurrentDictionary<string, CultureInfo> _customCultures = new();

    public static bool Includes(string header) => header is Culture or UICulture or Formats or UIFormats;

    public void Write(EnqueuedJob job)
    {
        Write(job.Headers, Culture, Formats, CultureInfo.CurrentCulture);
        Write(job.Headers, UICulture, UIFormats, CultureInfo.CurrentUICulture);
        if (job.Headers.TryGetValue(Formats, out var formats) && job.Headers.Contains(new(UIFormats, formats)))
            job.Headers[UIFormats] = SameFormats;
    }

    public Task RestoreAsync(TaskContext task, Func<Task> next)
    {
        var formats = task.Headers.GetValueOrDefault(Formats);
        var uiFormats = task.Headers.GetValueOrDefault(UIFormats);
        if (task.Headers.TryGetValue(Culture, out var name))
            CultureInfo.CurrentCulture = Read(task, name, formats, CultureInfo.CurrentCulture);
        if (task.Headers.TryGetValue(UICulture, out name))
            CultureInfo.CurrentUICulture = Read(task, name, uiFormats == SameFormats ? formats : uiFormats, CultureInfo.CurrentUICulture);
        return next();
    }

    private static CultureInfo? Find(string name, bool predefinedOnly)
    {
        try
        {
            return name.Length == 0 ? CultureInfo.InvariantCulture : CultureInfo.GetCultureInfo(name, predefinedOnly);
        }
        catch (CultureNotFoundException)
        {
            return null;
        }
    }

    private CultureInfo? Find(string name)
    {
        if ((_customCultures.GetValueOrDefault(name) ?? Find(name, predefinedOnly: true)) is { } known) return known;
        return _customCultures.Count < CustomNamesMax && Find(name, predefinedOnly: false) is { } custom
            ? _customCultures[name] = custom
            : null;
    }

    private string? FormatsOf(CultureInfo culture) => Find(culture.Name) is { } stock ? CultureFormats.Describe(culture, stock) : null;

    private void Write(IDictionary<string, string?> headers, string nameHeader, string formatsHeader, CultureInfo culture)
    {
        headers[nameHeader] = culture.Name;
        if (FormatsOf(culture) is { } formats) headers[formatsHeader] = formats;
        else headers.Remove(formatsHeader);
    }

    private CultureInfo Read(TaskContext task, string name, string? formats, CultureInfo current)
    {
        // The process's own instance may be of a derived class, which cannot be rebuilt from headers.
        if (current.Name == name && FormatsOf(current) == formats) return current;
        var stock = Find(name)
            ?? throw Unavailable(task, name, "which this process doesn't have. Install ICU, and turn InvariantGlobalization off.");
        if (formats is null) return stock;
        return CultureFormats.TryApply(formats, stock)
            ?? throw Unavailable(task, name, "with customizations that this process can't rebuild. Set the culture in middleware instead.");
    }

    // Error: CULTURE_UNAVAILABLE (attempt). The worker uses `PropagateCulture`, and doesn't have the caller's culture.
    // Remedy: Install ICU on the worker, and turn `InvariantGlobalization` off. The attempt is retried.
    private static TaskFailedException Unavailable(TaskContext task, string name, string problem) =>
        new("CULTURE_UNAVAILABLE", $"{task.HandlerName} was enqueued under the culture '{name}', {problem}");
}
