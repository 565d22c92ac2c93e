using Swim.Node.Serving;

namespace Swim.Application.Tests.Outbox;

/// <summary>No handler waits for an outbox row, so the workflow that wrote it doesn't get it past the limits on new work.</summary>
public sealed class RowSenderTests
{
    private const string Sender = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData(false, V1.IfKeyExists.Once, Sender)]
    [InlineData(true, V1.IfKeyExists.Unspecified, null)]
    [InlineData(true, V1.IfKeyExists.Once, null)]
    [InlineData(true, V1.IfKeyExists.Replace, Sender)]
    public void A_row_keeps_its_sender_only_for_a_reusable_key(bool isRow, V1.IfKeyExists rule, string? expected)
    {
        var request = new V1.SubmitWorkflowRequest { EnqueuedBy = Sender, FromOutbox = isRow, IdempotencyKey = "k", IfKeyExists = rule };

        Assert.Equal(expected, JobMapping.OriginOf(request)?.ToString());
    }
}
