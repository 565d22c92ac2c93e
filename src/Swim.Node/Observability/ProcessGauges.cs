using System.Diagnostics;
using System.Diagnostics.Metrics;
using Swim.Node.Platform;

namespace Swim.Node.Observability;

/// <summary>Publishes the standard metrics of the process and the .NET runtime. Several nodes may share one process.</summary>
internal static class ProcessGauges
{
    private const int Generations = 3;

    public static void AddTo(Meter meter)
    {
        var started = new Lazy<double>(StartedUnixSeconds);
        meter.CreateObservableGauge(
            "process_start_time_seconds", () => started.Value, description: "When the process started, in seconds since 1970.");
        meter.CreateObservableCounter("process_cpu_seconds_total", static () => Environment.CpuUsage.TotalTime.TotalSeconds,
            description: "Processor time of the process.");
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", static () => Environment.WorkingSet, description: "Memory of the process.");
        meter.CreateObservableGauge("process_open_fds", MeasureOpenFiles, description: "Files and sockets that the process has open.");
        meter.CreateObservableGauge("dotnet_gc_heap_bytes", static () => GC.GetTotalMemory(false), description: "Managed memory in use.");
        meter.CreateObservableCounter(
            "dotnet_gc_allocated_bytes_total", static () => GC.GetTotalAllocatedBytes(), description: "Managed memory allocated so far.");
        meter.CreateObservableCounter("dotnet_gc_pause_seconds_total", static () => GC.GetTotalPauseDuration().TotalSeconds,
            description: "Time that garbage collection paused the process.");
        meter.CreateObservableCounter(
            "dotnet_gc_collections_total",
            static () =>
                Enumerable.Range(0, Generations)
                    .Select(static generation => NodeMetrics.Labelled(GC.CollectionCount(generation), "generation", $"{generation}")),
            description: "Garbage collections, by generation.");
        meter.CreateObservableGauge(
            "dotnet_thread_pool_threads", static () => ThreadPool.ThreadCount, description: "Threads in the thread pool.");
        meter.CreateObservableGauge("dotnet_thread_pool_queue_length", static () => ThreadPool.PendingWorkItemCount,
            description: "Work items waiting for a thread.");
    }

    private static IEnumerable<Measurement<long>> MeasureOpenFiles() => OpenFiles.Count() is { } count ? [new(count)] : [];

    private static double StartedUnixSeconds()
    {
        using var process = Process.GetCurrentProcess();
        return new DateTimeOffset(process.StartTime).ToUnixTimeMilliseconds() / 1_000.0;
    }
}
