// The namespaces and variables that every example can use.
global using Microsoft.AspNetCore.Builder;
global using Microsoft.AspNetCore.Hosting;
global using Microsoft.AspNetCore.Http;
global using Microsoft.AspNetCore.Mvc.Testing;
global using Microsoft.AspNetCore.Routing;
global using Microsoft.AspNetCore.TestHost;
global using Microsoft.EntityFrameworkCore;
global using Microsoft.Extensions.Configuration;
global using Microsoft.Extensions.DependencyInjection;
global using Microsoft.Extensions.Hosting;
global using Microsoft.Extensions.Logging;
global using Prelude;
global using Swim.Client;
global using Swim.Client.Flows;
global using Swim.Client.Jobs;
global using Swim.Client.Workflows;
global using Swim.EntityFrameworkCore;
global using Swim.Hangfire;
global using Swim.Node;
global using Swim.Node.Configuration;
global using Swim.Testing;
global using Swim.V1;
global using System;
global using System.Collections.Generic;
global using System.IO;
global using System.Linq;
global using System.Net.Http;
global using System.Net.Http.Json;
global using System.Threading;
global using System.Threading.Tasks;
global using Xunit;
global using Task = System.Threading.Tasks.Task;

namespace Prelude;

public class Program;

static class Variables
{
    public static string[] args;
    public static WebApplicationBuilder builder;
    public static WebApplication app;
    public static IServiceCollection services;
    public static ISwimJobs jobs;
    public static SwimClient swim;
    public static WorkflowContext wf;
    public static SwimTestCluster cluster;
    public static ILogger logger;
    public static CancellationToken cancellationToken;
}
