using Grpc.Core;

namespace Swim.Conformance.Tests.Nodes;

/// <summary>Passes each worker stream to the case.</summary>
internal sealed class ScriptedWorkers(ScriptedCluster cluster) : Workers.WorkersBase
{
    public override async Task Connect(
        IAsyncStreamReader<WorkerMessage> requestStream, IServerStreamWriter<NodeMessage> responseStream, ServerCallContext context)
    {
        var node = cluster.Admit(context);
        var authorization = context.RequestHeaders.GetValue("authorization");
        if (node.OnlyAuthorization is { } only && authorization != only)
            throw new RpcException(new Status(StatusCode.PermissionDenied, "The token lacks a grant."));
        if (!await requestStream.MoveNext()) return;
        if (requestStream.Current.Hello is not { } hello)
        {
            cluster.Streams.End($"a stream started with {requestStream.Current.KindCase}");
            return;
        }

        var stream = new WorkerStream(node, hello, authorization);
        cluster.Streams.Add(stream);
        await stream.RunAsync(requestStream, responseStream);
    }
}
