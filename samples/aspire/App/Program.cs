using Greeter;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Node;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSwimNode().AddTasks<Greetings>();

// Aspire says where all this goes. The calls between nodes, and its own health checks, would bury the traces of the application.
builder.Services.AddOpenTelemetry()
    .WithTracing(tracing => tracing.AddSource("Swim", "Swim.Orchestrator")
        .AddAspNetCoreInstrumentation(o => o.Filter = http => http.Request.Path.StartsWithSegments("/greet")))
    .WithMetrics(metrics => metrics.AddMeter("Swim", "Swim.Orchestrator"))
    .WithLogging()
    .UseOtlpExporter();

var app = builder.Build();
app.MapGet("/greet/{name}", async (string name, SwimClient swim) =>
{
    var job = await swim.EnqueueAsync((Greetings g) => g.Greet(name));
    return await job.ResultAsync();
});
app.MapHealthChecks("/health");
// This sample has no users. Yours says RequireAuthorization("Operators").
app.MapSwim("/swim").AllowAnonymous();
app.Run();
