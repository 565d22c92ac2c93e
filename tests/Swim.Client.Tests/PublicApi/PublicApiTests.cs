using System.Reflection;
using Google.Protobuf.Reflection;
using Swim.V1;
using Xunit;

namespace Swim.Client.Tests.PublicApi;

/// <summary>
/// What the protos have offered stands in Swim.V1.txt, and must stay. SWIM_APPROVE=1 adds what is new to it. An analyzer guards the rest
/// of the public API.
/// </summary>
public sealed class PublicApiTests
{
    /// <summary>What is added to a proto file breaks nobody, so it needs no approval.</summary>
    [Fact]
    public void The_protos_have_all_that_is_approved()
    {
        FileDescriptor[] protos =
        [
            WorkflowsReflection.Descriptor, ClusterReflection.Descriptor, WorkersReflection.Descriptor, SchedulesReflection.Descriptor,
            NamespacesReflection.Descriptor,
        ];
        var actual = protos.SelectMany(ApiText.OfProto).ToList();
        var facts = Assembly.GetExecutingAssembly().GetCustomAttributes<AssemblyMetadataAttribute>();
        var file = Path.Combine(facts.First(static fact => fact.Key == "PublicApi").Value!, "Swim.V1.txt");

        var approved = File.ReadAllLines(file);

        Assert.NotEmpty(approved);
        var gone = approved.Except(actual).ToList();
        Assert.True(gone.Count == 0, $"The protos no longer have:\n{string.Join('\n', gone)}");
        if (Environment.GetEnvironmentVariable("SWIM_APPROVE") == "1") File.WriteAllLines(file, actual);
    }

    [Fact]
    public void The_client_needs_nothing_of_ASP_NET_Core() =>
        Assert.DoesNotContain(typeof(SwimClient).Assembly.GetReferencedAssemblies(), static name => name.Name!.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));
}
