using Grpc.Core;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Api.Remote;
using Swim.Node.Calls;

namespace Swim.Cli.Commands;

/// <summary>The gRPC invoker behind <c>swim ui</c>. It rejects calls that make changes unless they are allowed.</summary>
internal sealed class UiInvoker(SwimClient client, bool allowChanges, CancellationToken cancel) : RemoteInvoker(client, cancel)
{
    protected override void Authorize(IMethod method)
    {
        if (!allowChanges && ApiMethods.Named(method.Name).Rule.Role > Role.Read)
            throw ApiErrors.Of(StatusCode.PermissionDenied, "PERMISSION_DENIED", "'swim ui' is read-only. Start it with --allow-changes.");
    }
}
