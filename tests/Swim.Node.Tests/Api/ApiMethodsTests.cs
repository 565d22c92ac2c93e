using System.Reflection;
using Google.Protobuf.Reflection;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;
using Xunit;

namespace Swim.Node.Tests.Api;

/// <summary>The table of methods against the protos. Which role opens which method is in <see cref="Security.RoleTests"/>.</summary>
public sealed class ApiMethodsTests
{
    [Fact]
    public void Every_method_of_the_protos_has_one_row()
    {
        var inProtos =
            from type in typeof(V1.Workflows).Assembly.GetTypes().Concat(typeof(NodeHost).Assembly.GetTypes())
            where type.Namespace == "Swim.V1"
            let service = type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null) as ServiceDescriptor
            from method in service?.Methods ?? []
            select method.FullName;
        Assert.Equal(inProtos.Order(), ApiMethods.All.Select(static method => method.Descriptor.FullName).Order());
    }

    // The audit trail and /openapi.json name a method without its service.
    [Fact]
    public void No_two_methods_have_one_name() => Assert.Distinct(ApiMethods.All.Select(static method => method.Rule.Name));

    [Fact]
    public void Every_method_for_users_needs_a_role() => Assert.DoesNotContain(
        ApiMethods.All, static method => method.Rule is { Audience: Audience.Users or Audience.UsersAndNodes, Role: Role.None });

    [Fact]
    public void Only_following_and_a_backup_count_as_a_watch() => Assert.Equal(
        ["WatchWorkflow", "WatchMembers", "Backup"], ApiMethods.All.Where(static one => one.Rule.IsWatch).Select(static one => one.Rule.Name));

    [Fact]
    public void Each_row_agrees_with_its_descriptor() => Assert.All(ApiMethods.All, static row =>
    {
        Assert.Equal($"/{row.Descriptor.Service.FullName}/{row.Descriptor.Name}", row.Path);
        Assert.Equal(row.Descriptor is { IsServerStreaming: true, IsClientStreaming: false }, row.IsWatch);
    });
}
