using System.Collections.Concurrent;

namespace Swim.Application.Tests.Jobs;

/// <summary>The tenant of one scope.</summary>
public sealed class Tenant
{
    public string? Id { get; set; }
}

/// <summary>What the failure handler of a test was told, with the tenant in its headers.</summary>
public sealed class Reports : ConcurrentQueue<(JobFailure Failure, string? Tenant)>;

public sealed class Alerts(Reports reports)
{
    [SwimTask("alerts:send")]
    public void Send(JobFailure failure, TaskContext task) => reports.Enqueue((failure, task.Headers.GetValueOrDefault("tenant")));
}

internal static class Tenants
{
    /// <summary>Lets the tenant of a scope travel, and writes the name and tenant of each attempt into the journal.</summary>
    public static SwimBuilder AddTenants(this SwimBuilder swim)
    {
        swim.Services.AddScoped<Tenant>();
        return swim.OnEnqueue(static (job, services) => job.Headers["tenant"] = services.GetRequiredService<Tenant>().Id)
            .Use(static (task, next) =>
            {
                var tenant = task.Services.GetRequiredService<Tenant>().Id = task.Headers.GetValueOrDefault("tenant");
                task.Services.GetRequiredService<Journal>().Add($"{task.HandlerName} for {tenant ?? "nobody"}");
                return next();
            });
    }

    public static AsyncServiceScope ScopeOf(this IServiceProvider services, string tenant)
    {
        var scope = services.CreateAsyncScope();
        scope.ServiceProvider.GetRequiredService<Tenant>().Id = tenant;
        return scope;
    }

    public static ISwimJobs Jobs(this AsyncServiceScope scope) => scope.ServiceProvider.GetRequiredService<ISwimJobs>();

    public static IEnumerable<string> Attempts(this Journal journal) => journal.Lines.Where(static line => line.Contains(" for "));
}
