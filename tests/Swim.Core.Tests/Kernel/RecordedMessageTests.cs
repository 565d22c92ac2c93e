using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Tests.Tidy;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>
/// A rolling upgrade needs the messages of release 0.7.0 in both directions. The file has the bytes of each of the
/// <see cref="PeerSamples"/> in that release's encoding at level 6. Never record it again with later code. To cover a new field, add a
/// sample instead of changing one.
/// </summary>
public sealed class RecordedMessageTests
{
    private static readonly string[] Recorded =
        Repository.Read("tests/Swim.Core.Tests/Kernel/release-0.7.0.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    [Fact]
    public void The_samples_are_written_as_they_were_recorded()
    {
        Assert.NotEmpty(Recorded);
        Assert.Equal([], Recorded.Except(PeerSamples.All().Select(LineOf)));
    }

    [Fact]
    public void The_recorded_messages_are_read_without_losing_a_field() => Assert.All(Recorded, static line =>
    {
        Assert.True(PeerCodec.TryDecode(Convert.FromHexString(line.Split(' ')[1]), out var read));
        Assert.Equal(line, LineOf(read!));
    });

    [Fact]
    public void A_view_has_the_recorded_fingerprint_whatever_the_optional_fields_of_its_merges_say()
    {
        const ulong RecordedFingerprint = 12_607_385_050_467_263_994;
        var view = PeerSamples.View();
        var task = Assert.Single(view.Merges!.Tasks);
        var stolen = task with { Runs = [.. task.Runs.Select(static run => run with { StolenFrom = new NodeId(3) })] };
        var detailed = view with { Merges = view.Merges with { Tasks = [stolen], Fork = new([], [], [view.Id]) } };

        Assert.Equal(RecordedFingerprint, view.Fingerprint());
        Assert.Equal(RecordedFingerprint, detailed.Fingerprint());
    }

    private static string LineOf(PeerMessage message) => $"{message.GetType().Name} {Convert.ToHexStringLower(PeerCodec.Encode(message))}";
}
