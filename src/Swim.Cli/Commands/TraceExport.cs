using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Swim.Node.Observability;

namespace Swim.Cli.Commands;

/// <summary>Sends the spans of a node by OTLP, where the standard variables name an endpoint. The library reads all the others.</summary>
internal static class TraceExport
{
    private static readonly string[] Endpoints = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT"];

    /// <summary>Null where none is wanted. Disposing the result sends what is left.</summary>
    public static IDisposable? Start(Func<string, string?> environment, TextWriter warnings)
    {
        if (Array.Find(Endpoints, name => !string.IsNullOrWhiteSpace(environment(name))) is not { } given) return null;
        if (environment("OTEL_TRACES_EXPORTER") is [_, ..] chosen && !chosen.Contains("otlp", StringComparison.OrdinalIgnoreCase))
            return null;
        if (Uri.TryCreate(environment(given), UriKind.Absolute, out var address) && address.Scheme is "http" or "https") return Build();

        // The library would send to its default address. A variable that is meant for other programs must not keep a node from starting.
        warnings.WriteLine($"swim node: no traces are sent, because {given} is no address such as http://collector:4317.");
        return null;
    }

    // Apart, so that the library is loaded only where it is used.
    private static TracerProvider Build() => Sdk.CreateTracerProviderBuilder()
        .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService("swim").AddTelemetrySdk().AddEnvironmentVariableDetector())
        .AddSource(NodeSpans.SourceName)
        .AddOtlpExporter()
        .Build();
}
