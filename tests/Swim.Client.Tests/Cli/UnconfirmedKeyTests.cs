using Google.Protobuf;
using Grpc.Core;
using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli;

public sealed class UnconfirmedKeyTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Submit_warns_if_the_key_is_unconfirmed(bool isTaken, bool isUnconfirmed)
    {
        await using var node = await FakeNode.StartAsync();
        var error = new Error { Code = "KEY_TAKEN", Message = "Taken.", Holder = FakeNode.WorkflowId, KeyUnconfirmed = isUnconfirmed };
        var trailers = new Metadata { { "swim-error-bin", error.ToByteArray() } };
        node.Answers.Submit = _ => isTaken
            ? throw new RpcException(new Status(StatusCode.AlreadyExists, error.Message), trailers)
            : new SubmitWorkflowResponse { WorkflowId = FakeNode.WorkflowId, Acked = AckLevel.K, KeyUnconfirmed = isUnconfirmed };
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "tasks: []");

            var run = await CliRun.OfAsync(["submit", file, "--key", "order-1", "-s", node.Address.ToString()]);

            var hasWarned = run.Error.Contains("warning: The key is unconfirmed without a majority", StringComparison.Ordinal);
            Assert.Equal((!isTaken, isUnconfirmed), (run.ExitCode == 0, hasWarned));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
