using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Tidy;

public sealed class PublicTypesTests
{
    [Fact]
    public void Only_the_types_that_applications_need_are_public() => Assert.Equal(
        [typeof(ForgettingOptions), typeof(NodeId)],
        typeof(NodeId).Assembly.GetExportedTypes().OrderBy(static type => type.Name, StringComparer.Ordinal));

    [Fact]
    public void Each_top_folder_has_one_namespace() => Assert.Equal([],
        from file in Repository.Files("src/Swim.Core", ".cs")
        where file.Split('/') is [_, _, var folder, _, ..]
            && !Repository.Read(file).Contains($"namespace Swim.Core.{folder};", StringComparison.Ordinal)
        select file);
}
