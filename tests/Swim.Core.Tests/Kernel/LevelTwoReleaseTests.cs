using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Tests.Tidy;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>
/// Release 0.3.1 refuses a message with a field that it does not know. The file has what its own codec wrote after reading each sample.
/// </summary>
public sealed class LevelTwoReleaseTests
{
    private static readonly string[] Then =
        Repository.Read("tests/Swim.Core.Tests/Kernel/release-0.3.1.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    [Fact]
    public void What_it_is_sent_is_written_as_it_writes_it()
    {
        var newer = PeerSamples.OfLevelThree().Select(LineOf);
        Assert.Equal([], PeerSamples.All().Select(LineOf).Except(newer).Except(Then));
    }

    [Fact]
    public void What_it_writes_is_read_whole() => Assert.All(Then, static line =>
    {
        Assert.True(PeerCodec.TryDecode(Convert.FromHexString(line.Split(' ')[1]), out var read));
        Assert.Equal(line, LineOf(read!));
    });

    private static string LineOf(PeerMessage message) =>
        $"{message.GetType().Name} {Convert.ToHexStringLower(PeerCodec.Encode(message, level: 2))}";
}
