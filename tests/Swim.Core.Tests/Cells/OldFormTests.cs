using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>Stored forms that only earlier releases wrote. See "Readers of old data" in docs/internals/protocol.md.</summary>
public sealed class OldFormTests
{
    [Fact]
    public void A_claim_without_its_last_field_has_an_untracked_end()
    {
        var claim = new AttemptFact(EffectFactKind.Claimed, new WorkflowId(1, 2), 3, 4, 5) { End = ClaimEndState.Awaited };
        var bytes = claim.Encode();

        // The array's length is in its first byte, and the end is its last byte.
        var reader = new MessagePackReader((byte[])[(byte)(bytes[0] - 1), .. bytes[1..^1]]);
        var read = Assert.IsType<AttemptFact>(EffectFact.Read(ref reader));

        Assert.Equal((claim.Token, ClaimEndState.Untracked), (read.Token, read.End));
    }

    [Fact]
    public void The_string_false_means_no_circuit_breaker()
    {
        var reading = WorkflowReader.FromCanonical(
            """{"tasks":[{"arguments":{"value":7},"circuit_breaker":"false","id":"a","tool":"builtin:echo"}]}"""u8);

        Assert.Empty(reading.Errors);
        Assert.Null(Assert.Single(reading.Definition!.Tasks).Scheduling.Breaker);
    }
}
