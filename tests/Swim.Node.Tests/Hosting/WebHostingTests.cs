using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Swim.Node.Startup;
using Xunit;

namespace Swim.Node.Tests.Hosting;

/// <summary>Nothing configures a node's web server but the node's options.</summary>
public sealed class WebHostingTests
{
    [Fact]
    public async Task No_file_and_no_variable_of_the_surroundings_is_read_or_watched()
    {
        var builder = WebHosting.Create();
        Assert.DoesNotContain(((IConfigurationBuilder)builder.Configuration).Sources, static source => source is FileConfigurationSource or EnvironmentVariablesConfigurationSource);
        Assert.Equal(AppContext.BaseDirectory.TrimEnd('/'), builder.Environment.ContentRootPath.TrimEnd('/'));
        // The signals stay with the program.
        await using var web = builder.Build();
        Assert.IsNotType<ConsoleLifetime>(web.Services.GetRequiredService<IHostLifetime>());
    }
}
