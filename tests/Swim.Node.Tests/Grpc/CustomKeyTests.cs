using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Serving;
using Swim.V1;
using Xunit;

namespace Swim.Node.Tests.Grpc;

/// <summary>How a caller says that it chose a key that looks generated.</summary>
public sealed class CustomKeyTests
{
    private const string HexKey = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData(HexKey, IfKeyExists.Unspecified, false, true)]
    [InlineData("outbox-" + HexKey, IfKeyExists.Once, false, true)]
    [InlineData("outbox-" + HexKey, IfKeyExists.Unspecified, true, false)]
    [InlineData(HexKey, IfKeyExists.Replace, false, false)]
    [InlineData("hf/" + HexKey, IfKeyExists.Unspecified, false, false)]
    [InlineData("order-1", IfKeyExists.Unspecified, false, false)]
    [InlineData("", IfKeyExists.Unspecified, false, false)]
    public void The_client_marks_only_a_users_key(string key, IfKeyExists rule, bool isFromOutbox, bool isMarked)
    {
        using var client = new SwimClient(new SwimClientOptions());
        var request = new SubmitWorkflowRequest { IdempotencyKey = key, IfKeyExists = rule };
        var submission = new Submission(request) { HasOutboxKey = isFromOutbox };

        var finalized = submission.Finalized(client.Environment).Finalized(client.Environment);

        Assert.Equal((isMarked, false), (finalized.Request.KeyIsCustom, submission.Request.KeyIsCustom));
    }

    [Fact]
    public void The_mark_needs_no_level_and_keeps_the_ID()
    {
        var options = JobMapping.OptionsOf(new SubmitWorkflowRequest { IdempotencyKey = HexKey, KeyIsCustom = true }, null)!;
        var id = WorkflowId.FromKey("default", HexKey, [1], []);

        Assert.Equal((true, false, id), (options.IsKeyGuarded, options.HasJobOptions, options.AdjustId(id)));
    }

    [Fact]
    public void The_mark_is_ignored_without_a_key_or_with_another_rule()
    {
        var replacing = new SubmitWorkflowRequest { IdempotencyKey = HexKey, IfKeyExists = IfKeyExists.Replace, KeyIsCustom = true };

        Assert.False(JobMapping.OptionsOf(replacing, null)!.IsKeyGuarded);
        Assert.Null(JobMapping.OptionsOf(new SubmitWorkflowRequest { KeyIsCustom = true }, null));
    }
}
