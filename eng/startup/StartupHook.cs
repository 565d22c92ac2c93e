using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using System.Reflection;
using Swim.StartupProfile;

/// <summary>Notes the generic methods that the runtime compiles, and saves them at the exit. The runtime finds it by this name.</summary>
internal sealed class StartupHook : EventListener
{
    private const EventKeywords Jit = (EventKeywords)0x10;
    private const int MethodIdAt = 0;
    private const int TypeNameAt = 6;

    private static readonly ConcurrentQueue<nint> Compiled = new();

    public static void Initialize()
    {
        var listener = new StartupHook();
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            listener.Dispose();
            var methods = Compiled.Distinct().Select(MethodOf).Where(IsWanted).OrderBy(NameOf, StringComparer.Ordinal);
            File.WriteAllBytes(Environment.GetEnvironmentVariable("STARTUP_PROFILE")!, MibcFile.Of(methods));
        };
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime") EnableEvents(eventSource, EventLevel.Verbose, Jit);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.EventName?.StartsWith("MethodLoadVerbose", StringComparison.Ordinal) != true) return;
        if (eventData.Payload![TypeNameAt] is not "dynamicClass") Compiled.Enqueue((nint)(ulong)eventData.Payload[MethodIdAt]!);
    }

    private static MethodBase MethodOf(nint id) => MethodBase.GetMethodFromHandle(RuntimeMethodHandle.FromIntPtr(id), default)!;

    private static bool IsWanted(MethodBase method) => method.IsGenericMethod || method.DeclaringType is { IsGenericType: true };

    private static string NameOf(MethodBase method) => $"{method.DeclaringType} {method}";
}
