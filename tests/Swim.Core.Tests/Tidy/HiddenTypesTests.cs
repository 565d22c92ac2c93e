using System.ComponentModel;
using System.Reflection;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>Most public types of the core remain public only because they were released. IntelliSense shouldn't suggest them.</summary>
public sealed class HiddenTypesTests
{
    [Fact]
    public void Only_the_types_that_applications_need_are_browsable() => Assert.Equal(
        [typeof(ForgettingOptions), typeof(NodeId), typeof(SwimOptions)],
        typeof(NodeId).Assembly.GetExportedTypes()
            .Where(static type => !type.IsNested && type.GetCustomAttribute<EditorBrowsableAttribute>()?.State != EditorBrowsableState.Never)
            .OrderBy(static type => type.Name, StringComparer.Ordinal));
}
