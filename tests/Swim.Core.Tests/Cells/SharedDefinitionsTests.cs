using System.Text;
using Swim.Core.Cells;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class SharedDefinitionsTests
{
    [Fact]
    public void Of_many_small_documents_only_the_latest_are_kept()
    {
        var shared = new SharedDefinitions();
        var read = Enumerable.Range(0, SharedDefinitions.CountMax + 1).Select(number => shared.Of(Document(number))).ToList();
        Assert.All(read, Assert.NotNull);
        Assert.Same(read[1], shared.Of(Document(1)));
        Assert.NotSame(read[0], shared.Of(Document(0)));
    }

    private static byte[] Document(int number) => Encoding.UTF8.GetBytes($$"""{"tasks":[{"id":"t{{number}}","tool":"a:b"}]}""");
}
