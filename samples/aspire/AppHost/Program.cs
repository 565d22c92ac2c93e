var builder = DistributedApplication.CreateBuilder(args);
var data = builder.Configuration["Data"] ?? Path.Combine(builder.AppHostDirectory, "obj", "data");

// Each node needs a directory and ports of its own, and WithReplicas gives all replicas the same settings.
for (var index = 0; index < 3; index++)
{
    var name = $"greeter-{index + 1}";
    var port = $"{7400 + (10 * index)}";
    builder.AddProject<Projects.Greeter>(name)
        .WithEnvironment("SWIM_NAME", name)
        .WithEnvironment("SWIM_DATA", Path.Combine(data, name))
        .WithEnvironment("SWIM_GRPC_PORT", port)
        .WithEnvironment("SWIM_SEEDS", index == 0 ? "" : "127.0.0.1:7400")
        .WithHttpEndpoint(port: 5001 + index)
        .WithUrlForEndpoint("http", url => (url.Url, url.DisplayText) = ($"{url.Url}/swim", "Workflows"))
        .WithHttpHealthCheck("/health");
}

builder.Build().Run();
