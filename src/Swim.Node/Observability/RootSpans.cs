using System.Diagnostics;

namespace Swim.Node.Observability;

/// <summary>
/// Starts spans that have no parent, in a trace with a given ID. A sampler would follow an invented parent instead of making its own
/// decision, so the ID is supplied through <see cref="Activity.TraceIdGenerator"/>. That generator is global to the process, so a wrapper
/// stays installed, and defers to the application's generator for all other spans.
/// </summary>
internal static class RootSpans
{
    private static readonly Lock Gate = new();

    private static Func<ActivityTraceId>? _wrapper;

    [ThreadStatic]
    private static ActivityTraceId? _requested;

    public static Activity? Start(ActivitySource source, string name, ActivityTraceId trace, DateTimeOffset start)
    {
        InstallWrapper();
        Activity.Current = null;
        _requested = trace;
        try
        {
            return source.StartActivity(name, ActivityKind.Internal, default(ActivityContext), startTime: start);
        }
        finally
        {
            _requested = null;
        }
    }

    // After the first call, this writes only if the application has replaced the generator.
    private static void InstallWrapper()
    {
        lock (Gate)
        {
            var current = Activity.TraceIdGenerator;
            if (current is not null && current == _wrapper) return;
            Activity.TraceIdGenerator = _wrapper = () => _requested ?? current?.Invoke() ?? ActivityTraceId.CreateRandom();
        }
    }
}
