using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Swim.Node.Observability;

namespace Swim.Cli.Commands;

/// <summary>
/// Exports a node's traces over OTLP if the standard OpenTelemetry environment variables specify an endpoint. The OpenTelemetry SDK reads
/// its other variables itself.
/// </summary>
internal static class TraceExport
{
    private static readonly string[] EndpointVariables = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT"];

    /// <summary>Starts the export, or returns null if none is configured. Disposing the result flushes the remaining spans.</summary>
    public static IDisposable? Start(Func<string, string?> environment, TextWriter warnings)
    {
        if (Array.Find(EndpointVariables, name => !string.IsNullOrWhiteSpace(environment(name))) is not { } variable) return null;
        if (environment("OTEL_TRACES_EXPORTER") is [_, ..] exporters && !exporters.Contains("otlp", StringComparison.OrdinalIgnoreCase))
            return null;
        if (Uri.TryCreate(environment(variable), UriKind.Absolute, out var address) && address.Scheme is "http" or "https") return Build();

        // The SDK would fall back to its default address. This is only a warning, because a variable that is meant for other programs must
        // not keep a node from starting.
        warnings.WriteLine($"swim node: no traces are sent, because {variable} is not a URL such as http://collector:4317.");
        return null;
    }

    // This is a separate method so that the OpenTelemetry assemblies are loaded only if they are used.
    private static TracerProvider Build() => Sdk.CreateTracerProviderBuilder()
        .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService("swim").AddTelemetrySdk().AddEnvironmentVariableDetector())
        .AddSource(NodeSpans.SourceName)
        .AddOtlpExporter()
        .Build();
}
