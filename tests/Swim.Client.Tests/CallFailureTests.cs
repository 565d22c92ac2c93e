using Grpc.Core;
using Xunit;

namespace Swim.Client.Tests;

public sealed class CallFailureTests
{
    [Fact]
    public void A_response_that_is_disposed_during_a_call_counts_as_a_cut_connection()
    {
        var cause = new ObjectDisposedException("System.Net.Http.HttpConnectionResponseContent");
        var failure = new RpcException(new Status(StatusCode.Internal, "Error starting gRPC call.", cause));

        var described = CallFailure.Describe(failure, "n1:7400");

        Assert.Equal((CallFailure.Unreachable, true), (described.Code, described.Retryable));
        Assert.True(CallFailure.IsServerSpecific(failure));
        Assert.True(CallFailure.MayHaveArrived(failure));
    }
}
