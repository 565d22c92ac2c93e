using System.Diagnostics;

namespace Swim.Node.Observability;

/// <summary>
/// Starts spans that have no parent, in a trace with a given ID. A sampler would follow an invented parent instead of deciding, so the ID
/// goes through <see cref="Activity.TraceIdGenerator"/>. The process shares that, so it is changed only for this call and thread.
/// </summary>
internal static class RootSpans
{
    private static readonly Lock Gate = new();

    public static Activity? Start(ActivitySource source, string name, ActivityTraceId trace, DateTimeOffset start)
    {
        Activity.Current = null;
        var thread = Environment.CurrentManagedThreadId;
        lock (Gate)
        {
            var usual = Activity.TraceIdGenerator;
            var own = () => Environment.CurrentManagedThreadId == thread ? trace : usual?.Invoke() ?? ActivityTraceId.CreateRandom();
            Activity.TraceIdGenerator = own;
            try
            {
                return source.StartActivity(name, ActivityKind.Internal, default(ActivityContext), startTime: start);
            }
            finally
            {
                if (Activity.TraceIdGenerator == own) Activity.TraceIdGenerator = usual;
            }
        }
    }
}
